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
# In the step `salvage`: where the host that salvages gets the data of each other one, and all temporary files of this host.
_etcd_recover_archives: >-
  {{ dict(_etcd_recover_senders | zip([_etcd_run_file] | product(range(_etcd_recover_senders | length)) | map('join', '.'))) }}
_etcd_recover_senders: "{{ _etcd_step.hosts | reject('eq', _etcd_recover_all.salvage) | list }}"
_etcd_recover_copies: >-
  {{ _etcd_recover_archives.values() | list + [_etcd_lent] if inventory_hostname == _etcd_recover_all.salvage else [_etcd_run_file ~ '.tar'] }}
