---
# `_etcd_snapshot_purpose` is the option `purpose` of the plan.
- name: Choose the snapshot
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/list_snapshots.yml
    apply:
      tags: [always]
  vars:
    _etcd_chooses: true
  # The plan also refuses several clusters.
  when: _etcd_needs_choice or _etcd_inventory.clusters | length > 1
