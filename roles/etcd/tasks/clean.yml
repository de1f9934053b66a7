---
- name: Remove the existing instance
  ansible.builtin.include_role:
    name: quorum.etcd.etcd_remove
    rolespec_validate: false
  vars:
    _etcd_removes_all: true

- name: Read the inventory again
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inventory.yml
  vars:
    _etcd_configures: true
