---
# Derived variables, not to be set.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_upgrade_plan: "{{ undef(hint=_etcd_not_inspected) }}"
# The values for the steps on this host.
_etcd_upgrade_this: "{{ _etcd_upgrade_plan.hosts[inventory_hostname] }}"
# The last plan of this run; empty at first.
_etcd_upgrade_previous: {}

# The directory on the controller for the data from before the upgrade.
_etcd_upgrade_backups: "{{ _etcd_parsed_fetch_dir | default(_etcd_inventory.files.backups, true) }}"

# Keys of etcd's configuration that may have other names in the next version.
_etcd_upgrade_configurations: >-
  {{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', _etcd_inventory.hosts, 'config_extra'))) }}
