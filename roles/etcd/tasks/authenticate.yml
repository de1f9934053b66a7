---
- name: Authenticate
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: authenticate.yml
    rolespec_validate: false
    public: false
  when: inventory_hostname == _etcd_delegate
