---
# Derived variables, not to be set: who takes `_etcd_step`. A task that uses the file of a step for another purpose overrides them.

_etcd_takes_step: "{{ inventory_hostname in _etcd_step.hosts }}"  # noqa: var-naming[no-role-prefix]
# The host that takes a step for its cluster: the first one that has the step, and has not failed.
_etcd_delegate: >-  # noqa: var-naming[no-role-prefix]
  {{ _etcd_step.hosts | select('in', _etcd_peers.hosts) | select('in', ansible_play_batch) | first | default('') }}
# The members that inspect_others.yml queries.
_etcd_ask: "{{ _etcd_step.hosts }}"  # noqa: var-naming[no-role-prefix]
