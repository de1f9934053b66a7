---
- name: Configure it as a member of an existing cluster
  ansible.builtin.import_tasks: configure.yml
  vars:
    _etcd_first_start: {}
    _etcd_deleted: []
