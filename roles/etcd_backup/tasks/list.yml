---
- name: List the snapshots
  ansible.builtin.import_tasks: ../../etcd_common/tasks/list_snapshots.yml
  vars:
    _etcd_chooses: false
