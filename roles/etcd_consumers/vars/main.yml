---
# Derived variables, not to be set.

# The applications that use this host's cluster, on their hosts. One host of the cluster looks after them: they need not be in the run.
_etcd_consumers_own: "{{ _etcd_inventory.consumers[_etcd_parsed_cluster] | default({'endpoints': [], 'hosts': [], 'controller': []}) }}"
# The inventory's members that the cluster has; if it does not answer, all of them.
_etcd_consumers_endpoints: "{{ _etcd_consumers_own.endpoints | select('in', _etcd_consumers_live) | default(_etcd_consumers_own.endpoints, true) }}"
_etcd_consumers_live: "{{ _etcd_consumers_voters | map(attribute='client_urls') | flatten | unique }}"
_etcd_consumers_serving: "{{ _etcd_consumers_voters | selectattr('healthy') | map(attribute='client_urls') | flatten | unique }}"
_etcd_consumers_voters: >-
  {{ _etcd_consumers_views | selectattr('etcd', 'defined') | map(attribute='etcd.cluster') | select | map(attribute='members') | flatten
  | rejectattr('is_learner') }}
_etcd_consumers_views: "{{ [_etcd_consumers_cluster] }}"

# The user in etcd of each application, if this run has asked the cluster.
_etcd_consumers_users: "{{ _etcd_authenticated.auth.consumers | default({}) }}"

# When the cluster was restored, if it was. The record of that is on its hosts.
_etcd_consumers_restored_at: >-
  {{ _etcd_consumers_views | selectattr('etcd', 'defined') | map(attribute='etcd.restore') | select | selectattr('phase', 'defined')
  | selectattr('phase', 'in', ['starting', 'restored']) | map(attribute='time') | first | default('') }}

# What the inspection has found: applications with something to do, those that run with an older file, and hosts that did not answer.
_etcd_consumers_due: "{{ _etcd_consumers_seen.results | selectattr('actions', 'defined') | selectattr('actions') }}"
_etcd_consumers_outdated: "{{ _etcd_consumers_seen.results | selectattr('outdated', 'defined') | selectattr('outdated') }}"
_etcd_consumers_failed: "{{ _etcd_consumers_seen.results | selectattr('failed', 'defined') | selectattr('failed') | map(attribute='item.host') }}"
_etcd_consumers_away: "{{ _etcd_consumers_seen.results | selectattr('unreachable', 'defined') | selectattr('unreachable') | map(attribute='item.host') }}"
_etcd_consumers_missed: "{{ _etcd_consumers_failed + _etcd_consumers_away }}"
# The applications that may still use an old password on one of their hosts.
_etcd_consumers_behind: >-
  {{ (_etcd_consumers_outdated + _etcd_consumers_seen.results | selectattr('item.host', 'in', _etcd_consumers_missed) | list)
  | map(attribute='item.name') | list }}

# A member that remains when others leave.
_etcd_consumers_delegate: "{{ _etcd_remove_plan.leaving | map(attribute='speaker') | select('in', _etcd_peers.hosts) | first | default('') }}"
