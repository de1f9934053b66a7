---
# Derived variables, not to be set.

# The applications that use this host's cluster, on their hosts. One host of the cluster looks after them: they need not be in the run.
_etcd_consumers_own: "{{ _etcd_inventory.consumers[_etcd_parsed_cluster] | default({'endpoints': [], 'hosts': [], 'controller': []}) }}"
# The plan for them, and the name of the results of etcd_info that it is made from.
_etcd_consumers_plan: "{{ _etcd_consumers_plans.consumers[_etcd_parsed_cluster] }}"
_etcd_consumers_observed: _etcd_consumers_cluster
# What makes endpoints go away, and the name of the results of waiting for the applications. Only move.yml, leave.yml and wait.yml set them.
_etcd_consumers_moving: {}
_etcd_consumers_leaving: []
_etcd_consumers_awaited: ''
_etcd_consumers_restored_at: "{{ _etcd_consumers_plan.restored_at }}"

# The user in etcd of each application, if this run has asked the cluster.
_etcd_consumers_users: "{{ _etcd_authenticated.auth.consumers | default({}) }}"

# A member that remains when others leave.
_etcd_consumers_delegate: "{{ _etcd_consumers_leaving | map(attribute='delegate') | select('in', _etcd_peers.hosts) | first | default('') }}"

# An application on one of its hosts, and the options of etcd_consumer for it.
_etcd_consumers_place: "{{ item }}"
_etcd_consumers_options:
  consumer: "{{ _etcd_parsed_consumers[_etcd_consumers_place.index] }}"
  login: "{{ _etcd_member.authentication }}"
  endpoints: "{{ _etcd_consumers_plan.endpoints }}"
  username: "{{ _etcd_consumers_users[_etcd_consumers_place.name] | default('') }}"
