---
# Derived variables, not to be set.

# The newest snapshot of the cluster, on the host that has it, and its path on the controller.
_etcd_backup_newest: "{{ _etcd_backup_plan.fetch.snapshots[inventory_hostname] }}"
_etcd_backup_dest: "{{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}/{{ _etcd_backup_newest.name }}"

# Whether the run fetches or tests `etcd_snapshot` or a target in the recording, and where it keeps that.
_etcd_backup_is_named: "{{ _etcd_source_value != '' and ['etcd_fetch', 'etcd_drill'] | intersect(ansible_run_tags) | length > 0 }}"
_etcd_backup_kept: >-
  {{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}/{{
  _etcd_obtained.name | default(_etcd_obtained.file.origin) | basename | regex_replace('([.](gz|zstd?))?([.]age)?$', '') }}
