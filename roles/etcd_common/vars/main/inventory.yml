---
# Derived variables, not to be set: the input of etcd_inventory, and names for its results.

# The first tasks register this variable. A run that skips those tasks ends with this message.
_etcd_not_inspected: >-  # noqa: var-naming[no-role-prefix]
  the run has not inspected the inventory and the hosts: run the playbook from its start, without --start-at-task and without
  skipping the tags always and etcd_assert
_etcd_inventory: "{{ undef(hint=_etcd_not_inspected) }}"  # noqa: var-naming[no-role-prefix]

# Whether no host of the run has a variable that says which member it has. `contains` renders none of them.
_etcd_names_only_hosts: >-  # noqa: var-naming[no-role-prefix]
  {{ 'etcd_seq' not in hostvars[inventory_hostname] and ansible_play_hosts_all | map('extract', hostvars) | reject('contains', 'etcd_seq')
  | reject('contains', 'etcd_name') | list | length == ansible_play_hosts_all | length }}

# What the hosts have answered about names. Each reading of the inventory passes it on to the next.
_etcd_resolved: "{{ _etcd_inventory.resolved }}"  # noqa: var-naming[no-role-prefix]
# This host's member and cluster in the inventory.
_etcd_member: "{{ _etcd_inventory.hosts[inventory_hostname] }}"  # noqa: var-naming[no-role-prefix]
_etcd_peers: "{{ _etcd_inventory.clusters[_etcd_parsed_cluster] }}"  # noqa: var-naming[no-role-prefix]
_etcd_certificate: "{{ _etcd_member.certificate }}"  # noqa: var-naming[no-role-prefix]
# What happens to files that the collection has not written.
_etcd_foreign_files: "{{ _etcd_member.jobs.foreign_files }}"  # noqa: var-naming[no-role-prefix]
# The cluster's first host in this run, or this batch of it.
_etcd_first: "{{ _etcd_peers.hosts | select('in', ansible_play_batch) | first | default('') }}"  # noqa: var-naming[no-role-prefix]
