---
# Derived variables, not to be set.

# The directory on the controller; empty if servers are configured.
_etcd_monitor_dir: "{{ _etcd_parsed_monitor_dir or ('' if groups.infra | default([]) else _etcd_inventory.files.monitoring) }}"
# One host of the run looks after the monitoring hosts, which need not be in the run.
_etcd_monitor_hosts: "{{ (['localhost'] if _etcd_monitor_dir else groups.infra) if inventory_hostname == ansible_play_batch[0] else [] }}"
