---
# Derived variables, not to be set: the input of etcd_inventory, and names for its results.

# The first tasks register these variables. A run that skips those tasks ends with this message.
_etcd_not_inspected: >-
  the run has not inspected the inventory and the hosts: run the playbook from its start, without --start-at-task and without
  skipping the tags always and etcd_assert
_etcd_inventory: "{{ undef(hint=_etcd_not_inspected) }}"
_etcd_plan: "{{ undef(hint=_etcd_not_inspected) }}"

# Whether to query the cluster when hosts are inspected, which takes a login.
_etcd_asks: false

# This host's member and cluster in the inventory.
_etcd_member: "{{ _etcd_inventory.hosts[inventory_hostname] }}"
_etcd_peers: "{{ _etcd_inventory.clusters[_etcd_parsed_cluster] }}"
_etcd_certificate: "{{ _etcd_member.certificate }}"
# The cluster's first host in this run, or this batch of it.
_etcd_first: "{{ _etcd_peers.hosts | select('in', ansible_play_batch) | first | default('') }}"
# Whether the run starts members, or lets them join.
_etcd_starts: "{{ _etcd_inventory.steps.starts }}"
# The host that queries the cluster for a joining host: the joining host itself, which in check mode has no certificate yet.
_etcd_voice: "{{ _etcd_plan.voices[_etcd_parsed_cluster] if ansible_check_mode else omit }}"
_etcd_this: "{{ _etcd_plan.hosts[inventory_hostname] }}"
# The client URLs on which members in this run listen until they restart.
_etcd_ending_urls: >-
  {{ _etcd_peers.hosts | select('in', ansible_play_batch) | map('extract', hostvars, ['_etcd_info', 'etcd', 'client_urls']) | flatten
  | reject('in', _etcd_peers.members | map(attribute='client_url') | list) | list }}
# Whether applications of this cluster lose endpoints that way.
_etcd_moves: "{{ _etcd_inventory.consumers[_etcd_parsed_cluster] is defined and _etcd_inventory.steps.starts and _etcd_ending_urls | length > 0 }}"
