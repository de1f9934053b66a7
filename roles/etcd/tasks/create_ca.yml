---
- name: Create the certificate authority
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: create_ca.yml
    rolespec_validate: false
    public: false
