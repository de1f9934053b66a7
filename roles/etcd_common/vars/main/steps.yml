---
# Derived variables, not to be set: who takes `_etcd_step`. A task that uses the file of a step for another purpose overrides them.

_etcd_takes_step: "{{ inventory_hostname in _etcd_step.hosts }}"  # noqa: var-naming[no-role-prefix]
# The host that takes a step for its cluster: the first one that has the step, and has not failed.
_etcd_delegate: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_step.hosts | select('in', _etcd_peers.hosts) | select('in', ansible_play_batch) | first | default('') }}
# The members that inspect_others.yml queries.
_etcd_ask: "{{ _etcd_step.hosts }}"  # noqa: var-naming[no-role-prefix]
# The hosts of a step that need not be in the run. One host loops over them, because with run_once, one that is unreachable ends the run.
_etcd_nodes: "{{ _etcd_step.hosts if inventory_hostname == ansible_play_batch[0] else [] }}"  # noqa: var-naming[no-role-prefix]
_etcd_api_server_unit: "{{ _etcd_peers.kubernetes.api_servers[item] | default('kube-apiserver') }}"  # noqa: var-naming[no-role-prefix]
