---
# Derived variables, not to be set.

# The directory for metrics must exist already.
_etcd_backup_directories:
  - {path: /etc/etcd}
  - {path: /var/lib/etcd-backup}
  - {path: "{{ _etcd_parsed_backup_dir }}", mode: '0700'}

_etcd_backup_config:
  cluster: "{{ _etcd_parsed_cluster }}"
  member: "{{ _etcd_member.name }}"
  endpoints: "{{ _etcd_member.endpoints }}"
  ca_cert: /etc/etcd/ca.crt
  client_cert: /etc/etcd/server.crt
  client_key: /etc/etcd/server.key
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
  user: etcd
  etcd: "{{ _etcd_parsed_binary }}"
  timeout: "{{ _etcd_parsed_backup_timeout | int }}"
  window: "{{ _etcd_parsed_backup_window | int }}"

# systemd skips these restrictions if it lacks the capabilities, as in containers. There is no PrivateTmp, because snapshots in /tmp would
# be deleted with the service. What ProtectSystem mounts (/usr, /boot, /etc) looks like a mount point, but is read-only, so a copy to it
# fails instead of being mistaken for one on another disk.
_etcd_backup_restrictions: |-
  UMask=0077
  NoNewPrivileges=yes
  ProtectSystem=full
  ProtectKernelTunables=yes
  ProtectKernelModules=yes
  ProtectControlGroups=yes
  RestrictSUIDSGID=yes
  RestrictRealtime=yes
  LockPersonality=yes

# A program that is killed, or does not start, cannot correct its metric. systemd makes one dollar or percent sign of two.
_etcd_backup_failure: >-
  {{ _etcd_backup_after_failure if _etcd_parsed_backup_metrics_dir else '' }}
_etcd_backup_after_failure: >-
  ExecStopPost=-/bin/sh -c '[ "$$SERVICE_RESULT" = success ] || sed -i "/^@NAME@_last_run_success/s/ 1$$/ 0/" "$$0"'
  {{ (_etcd_parsed_backup_metrics_dir ~ '/@NAME@.prom') | to_json(ensure_ascii=false) | replace('$', '$$') | replace('%', '%%') }}

_etcd_backup_files:
  - path: /usr/local/bin/quorum-etcd
    mode: '0755'
    executable: true
  - path: /etc/etcd/backup.json
    # A string, because ansible-core 2.17 would make a mapping of it.
    content: "{{ (_etcd_backup_config | to_nice_json(indent=2) ~ '\n') | string }}"
  - path: /etc/systemd/system/etcd-backup.service
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Backup of etcd cluster {{ _etcd_parsed_cluster }}
      Wants=network-online.target
      After=network-online.target etcd.service

      [Service]
      Type=oneshot
      # It ends by itself, unless a disk hangs. The limit allows for three members, one after the other, and their waits.
      TimeoutStartSec={{ 3 * (_etcd_parsed_backup_timeout | int) + 300 }}
      ExecStart=/usr/local/bin/quorum-etcd etcd-backup --config /etc/etcd/backup.json
      {{ _etcd_backup_failure | replace('@NAME@', 'etcd_backup') }}
      Nice=10
      IOSchedulingClass=best-effort
      IOSchedulingPriority=7
      UnsetEnvironment={{ _etcd_inventory.proxies }}
      {{ _etcd_backup_restrictions }}
  - path: /etc/systemd/system/etcd-drill.service
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Restore drill of etcd cluster {{ _etcd_parsed_cluster }}

      [Service]
      Type=oneshot
      ExecStart=/usr/local/bin/quorum-etcd etcd-backup --config /etc/etcd/backup.json --drill
      {{ _etcd_backup_failure | replace('@NAME@', 'etcd_drill') }}
      TimeoutStartSec=2h
      # It loads a second database: if memory runs out, it is killed instead of the etcd that serves.
      OOMScoreAdjust=1000
      OOMPolicy=kill
      Nice=10
      IOSchedulingClass=best-effort
      IOSchedulingPriority=7
      UnsetEnvironment={{ _etcd_inventory.proxies }}
      {{ _etcd_backup_restrictions }}
  - path: /etc/systemd/system/etcd-backup.timer
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Backups of etcd cluster {{ _etcd_parsed_cluster }}

      # At the same time on all members, which agree on one that takes the backup.
      [Timer]
      OnCalendar={{ _etcd_parsed_backup_schedule }}
      AccuracySec=1s
      Persistent=true

      [Install]
      WantedBy=timers.target
  - path: /etc/systemd/system/etcd-drill.timer
    state: "{{ 'present' if _etcd_parsed_drill_schedule else 'absent' }}"
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Restore drills of etcd cluster {{ _etcd_parsed_cluster }}

      # Each member restores its own newest snapshot. Not all at once, because that takes memory from the etcd that serves, and not at boot.
      [Timer]
      OnCalendar={{ _etcd_parsed_drill_schedule }}
      RandomizedDelaySec=15min

      [Install]
      WantedBy=timers.target

# The newest snapshot of the cluster, on the host that has it, and its path on the controller.
_etcd_backup_newest: "{{ _etcd_backup_plan.fetch.snapshots[inventory_hostname] }}"
_etcd_backup_dest: "{{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}/{{ _etcd_backup_newest.name }}"
