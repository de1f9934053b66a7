---
# What a run writes beside what follows from the inventory, which role and module etcd_inventory have as configuration.

# The first one is etcd's own. The others are for its data, and are not created where a disk is missing.
_etcd_directories: "{{ _etcd_member.configuration.directories if _etcd_this.has_place else _etcd_member.configuration.directories[:1] }}"

_etcd_files: "{{ _etcd_member.configuration.files | rejectattr('path', 'eq', _etcd_member.password_file if _etcd_this.keeps_password else '') | list }}"

# Keys from the plan. Once the member serves, only the cluster's token.
_etcd_initial: "{{ {'initial-cluster-token': _etcd_this.token} | combine({} if _etcd_made | default(false) else _etcd_first_start) }}"
_etcd_first_start:
  initial-cluster-state: "{{ _etcd_this.initial_cluster_state }}"
  initial-cluster: "{{ _etcd_this.initial_cluster }}"

# Whether the member may require the peer name by now: the hosts that the plan awaits have installed certificates with it.
_etcd_restricts: >-
  {{ ansible_check_mode or _etcd_this.restriction.awaits | map('extract', hostvars)
  | map(attribute='_etcd_certified.certificate.subject_alt_names', default=[])
  | reject('contains', _etcd_this.restriction.name) | list | length == 0 }}

# The record of the host's former member. The new member gets its own once it serves.
_etcd_forgotten: "{{ [{'path': '/etc/etcd/member.json', 'state': 'absent'}] if _etcd_this.forgets and not (_etcd_made | default(false)) else [] }}"
