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
_etcd_join_delegate: "{{ _etcd_plan.delegates[_etcd_parsed_cluster] if ansible_check_mode else inventory_hostname }}"
# What earlier steps would have changed.
_etcd_predicted: "{{ [_etcd_written | default({}), _etcd_copied | default({})] if ansible_check_mode else [] }}"

# The changes of the run. Restarts have a plan of their own, because only the hosts know which changes need one.
_etcd_done: >-
  {{ _etcd_plan.summary + (_etcd_waves.summary if 'plan_restarts' in _etcd_plan.steps | map(attribute='name') else []) }}
