---
# Derived variables, not to be set.

_etcd_maintain_scheduled: "{{ 'present' if _etcd_parsed_defrag_schedule else 'absent' }}"

_etcd_maintain_arguments:
  endpoints: "{{ _etcd_member.endpoints }}"
  ca_cert: /etc/etcd/ca.crt
  client_cert: /etc/etcd/server.crt
  client_key: /etc/etcd/server.key
  login_user: root
  defragment: true
  # Only its own host knows whether a member's disk has room.
  only_local: true
  unused_above: "{{ _etcd_parsed_defrag_percent | int }}"
  unused_bytes: "{{ (_etcd_parsed_defrag_megabytes | int) * 1000000 }}"
  timeout: 3600
  metrics_dir: "{{ _etcd_parsed_backup_metrics_dir }}"
  cluster: "{{ _etcd_parsed_cluster }}"
  member: "{{ _etcd_member.name }}"

# The result of the last run would stay without the schedule.
_etcd_maintain_metrics: >-
  {{ [{'path': _etcd_parsed_backup_metrics_dir ~ '/etcd_defrag.prom', 'state': 'absent'}]
  if _etcd_maintain_scheduled == 'absent' and _etcd_parsed_backup_metrics_dir else [] }}

# The program of an earlier release may not know all arguments. Others use it too, so it stays without the schedule.
_etcd_maintain_program: >-
  {{ [{'path': '/usr/local/bin/quorum-etcd', 'mode': '0755', 'executable': true}] if _etcd_maintain_scheduled == 'present' else [] }}

_etcd_maintain_files:
  - path: /etc/etcd/defrag.json
    state: "{{ _etcd_maintain_scheduled }}"
    # A string, because ansible-core 2.17 would make a mapping of it.
    content: "{{ (_etcd_maintain_arguments | to_nice_json(indent=2) ~ '\n') | string }}"
  - path: /etc/systemd/system/etcd-defrag.service
    state: "{{ _etcd_maintain_scheduled }}"
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Defragmentation of etcd cluster {{ _etcd_parsed_cluster }}
      After=network-online.target etcd.service

      [Service]
      Type=oneshot
      # After three failures it waits for the next date, and systemctl --failed lists it. systemd makes one dollar of two.
      ExecStart=/bin/sh -c 'export ETCDCTL_PASSWORD="$$(cat /etc/etcd/etcd.pass)"; \
        for pause in 600 600 0; do /usr/local/bin/quorum-etcd etcd_maintenance /etc/etcd/defrag.json && exit; sleep $$pause; done; exit 1'
      TimeoutStartSec=4h
      UnsetEnvironment={{ _etcd_inventory.proxies }}
  - path: /etc/systemd/system/etcd-defrag.timer
    state: "{{ _etcd_maintain_scheduled }}"
    content: |
      # Managed by quorum.etcd: the next run overwrites changes.
      [Unit]
      Description=Defragmentation of etcd cluster {{ _etcd_parsed_cluster }}

      # Each host defragments its own member. They take turns if their times overlap.
      [Timer]
      OnCalendar={{ _etcd_parsed_defrag_schedule }}
      RandomizedDelaySec=1h

      [Install]
      WantedBy=timers.target
