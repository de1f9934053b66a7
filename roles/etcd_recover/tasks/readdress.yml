---
- name: Write the new addresses
  ansible.builtin.include_role:
    name: quorum.etcd.etcd
    rolespec_validate: false
  vars:
    _etcd_only_tags: [etcd_config]
    _etcd_summarizes: false
    _etcd_repairs: true
