---
- name: Remove lost members from the cluster
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: leave.yml
    rolespec_validate: false
    public: false
  vars:
    _etcd_leaving: "{{ _etcd_recover_all.leaving }}"
