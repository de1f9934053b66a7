---
- name: Remove the existing instance
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_remove
    rolespec_validate: false
  vars:
    _etcd_removes_all: true

- name: Read the inventory again
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: false
  vars:
    _etcd_configures: true
