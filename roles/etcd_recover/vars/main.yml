---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_recover_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The values for the steps on the clusters, and on this host.
_etcd_recover_all: "{{ _etcd_recover_plan.recovery }}"
_etcd_recover_this: "{{ _etcd_recover_plan.hosts[inventory_hostname] }}"
# The last plan of this run; empty at first.
_etcd_recover_last: {}
# The result of stopping members, if the run does that.
_etcd_recover_stopped: {}
