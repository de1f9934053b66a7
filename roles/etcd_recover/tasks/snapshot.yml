---
- name: Save the history that the compaction deletes
  module_defaults:
    quorum.etcd.etcd_snapshot: "{{ _etcd_slow_connection }}"
  block:
    - name: Save a snapshot where there is room
      ansible.builtin.import_tasks: ../../etcd_common/tasks/snapshot.yml
      vars:
        _etcd_saves_before: compaction
        _etcd_parsed_backup_dir: "{{ _etcd_recover_all.snapshot_dirs[inventory_hostname] }}"
