---
# Derived variables, not to be set.

# The directory for metrics must exist already.
_etcd_backup_directories:
  - {path: /etc/etcd, preserve: true}
  - {path: /var/lib/etcd-backup, preserve: true}
  - {path: "{{ _etcd_parsed_backup_dir }}", mode: '0700', preserve: true}

_etcd_backup_reserved: >-
  {{ [_etcd_parsed_backup_metrics_dir ~ '/etcd_backup.prom', _etcd_parsed_backup_metrics_dir ~ '/etcd_drill.prom']
  if _etcd_parsed_backup_metrics_dir else [] }}

_etcd_backup_config:
  cluster: "{{ _etcd_parsed_cluster }}"
  member: "{{ _etcd_member.name }}"
  endpoints: "{{ _etcd_member.endpoints }}"
  ca_cert: "{{ _etcd_member.ca_cert }}"
  client_cert: "{{ _etcd_member.client_cert }}"
  client_key: "{{ _etcd_member.client_key }}"
  login_user: root
  password_file: /etc/etcd/etcd.pass
  dir: "{{ _etcd_parsed_backup_dir }}"
  keep: "{{ _etcd_parsed_backup_keep | int }}"
  # Empty values count as unset.
  keep_days: "{{ _etcd_parsed_backup_keep_days }}"
  copy_to: "{{ _etcd_parsed_backup_copy_to }}"
  status_dir: /var/lib/etcd-backup
  metrics_dir: "{{ _etcd_parsed_backup_metrics_dir }}"
  # The user and the program of the drill's server.
  user: "{{ 'nobody' if inventory_hostname in _etcd_backup_checked.unmanaged else 'etcd' }}"
  etcd: "{{ _etcd_parsed_binary }}"
  timeout: "{{ _etcd_parsed_backup_timeout | int }}"
  window: "{{ _etcd_parsed_backup_window | int }}"

_etcd_backup_files:
  - path: /usr/local/bin/quorum-etcd
    mode: '0755'
    executable: true
  - "{{ _etcd_credentials_file }}"
  - path: /etc/etcd/backup.json
    # A string, because ansible-core 2.17 would make a mapping of it.
    content: "{{ (_etcd_backup_config | to_nice_json(indent=2) ~ '\n') | string }}"
  - path: /etc/systemd/system/etcd-backup.service
    template: etcd-backup.service
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
      # Three members, one after the other, and their waits.
      timeout: "{{ 3 * (_etcd_parsed_backup_timeout | int) + 300 }}"
      metrics_dir: "{{ _etcd_parsed_backup_metrics_dir }}"
  - path: /etc/systemd/system/etcd-drill.service
    template: etcd-drill.service
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
      metrics_dir: "{{ _etcd_parsed_backup_metrics_dir }}"
  - path: /etc/systemd/system/etcd-backup.timer
    template: etcd-backup.timer
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
      schedule: "{{ _etcd_parsed_backup_schedule }}"
  - path: /etc/systemd/system/etcd-drill.timer
    state: "{{ 'present' if _etcd_parsed_drill_schedule else 'absent' }}"
    template: etcd-drill.timer
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
      schedule: "{{ _etcd_parsed_drill_schedule }}"

# The newest snapshot of the cluster, on the host that has it, and its path on the controller.
_etcd_backup_newest: "{{ _etcd_backup_plan.fetch.snapshots[inventory_hostname] }}"
_etcd_backup_dest: "{{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}/{{ _etcd_backup_newest.name }}"

# Whether the run fetches or tests `etcd_snapshot`, and where it keeps that.
_etcd_backup_is_named: "{{ _etcd_parsed_snapshot != '' and ['etcd_fetch', 'etcd_drill'] | intersect(ansible_run_tags) | length > 0 }}"
_etcd_backup_kept: >-
  {{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}/{{
  _etcd_obtained.origin | basename | regex_replace('([.](gz|zstd?))?([.]age)?$', '') }}
