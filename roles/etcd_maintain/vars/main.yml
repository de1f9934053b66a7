---
# Derived variables, not to be set.

_etcd_maintain_scheduled: "{{ 'present' if _etcd_parsed_defrag_schedule else 'absent' }}"
# Whether the timer is installed beside a member that another installer has set up.
_etcd_maintain_is_guest: "{{ _etcd_maintain_scheduled == 'present' and inventory_hostname in _etcd_maintain_plan.unmanaged | default([]) }}"

_etcd_maintain_arguments:
  endpoints: "{{ _etcd_member.endpoints }}"
  ca_cert: "{{ _etcd_member.ca_cert }}"
  client_cert: "{{ _etcd_member.client_cert }}"
  client_key: "{{ _etcd_member.client_key }}"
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

_etcd_maintain_reserved: >-
  {{ [_etcd_parsed_backup_metrics_dir ~ '/etcd_defrag.prom'] if _etcd_maintain_scheduled == 'present' and _etcd_parsed_backup_metrics_dir else [] }}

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
    template: etcd-defrag.service
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
  - path: /etc/systemd/system/etcd-defrag.timer
    state: "{{ _etcd_maintain_scheduled }}"
    template: etcd-defrag.timer
    template_values:
      cluster: "{{ _etcd_parsed_cluster }}"
      schedule: "{{ _etcd_parsed_defrag_schedule }}"
