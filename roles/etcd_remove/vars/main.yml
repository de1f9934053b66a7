---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_remove_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The values for the steps on this host.
_etcd_remove_this: "{{ _etcd_remove_plan.hosts[inventory_hostname] }}"
# The result of stopping etcd, if the run does that.
_etcd_remove_stopped: {}
