---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The values for the steps on this host.
_etcd_this: "{{ _etcd_plan.hosts[inventory_hostname] }}"
# Whether to query the cluster when hosts are inspected, which takes a login.
_etcd_asks: false
# Whether the run ends with a summary. Role etcd_recover has a report of its own.
_etcd_summarizes: true

# The host that queries the cluster for a joining host: the joining host itself, which in check mode has no certificate yet.
_etcd_join_delegate: "{{ _etcd_plan.delegates[_etcd_parsed_cluster] if ansible_check_mode else omit }}"
# What earlier steps would have changed.
_etcd_predicted: "{{ [_etcd_conf | default({}), _etcd_request | default({}), _etcd_copied | default({})] if ansible_check_mode else [] }}"

_etcd_directories: "{{ _etcd_member.configuration.directories | rejectattr('path', 'in', _etcd_this.keeps) | list }}"
# Keys for the first start, and files of a former member. A member that serves has neither.
_etcd_first_start:
  initial-cluster-state: "{{ _etcd_this.initial_cluster_state }}"
  initial-cluster: "{{ _etcd_this.initial_cluster }}"
_etcd_deleted: "{{ _etcd_this.deletes }}"

# Whether the member may require the peer name by now: the hosts that the plan awaits have installed certificates with it.
_etcd_restricts: >-
  {{ ansible_check_mode or _etcd_this.restriction.awaits | map('extract', hostvars)
  | map(attribute='_etcd_certified.certificate.subject_alt_names', default=[])
  | reject('contains', _etcd_this.restriction.name) | list | length == 0 }}
