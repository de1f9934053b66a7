---
- name: Renew the certificate authority
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: renew_ca.yml
    rolespec_validate: false
    public: false
  when: inventory_hostname in _etcd_step.hosts
