---
- name: Wait until Patroni knows a second member, which takes up to eleven times its ttl after members have changed
  quorum.etcd.etcd_consumer:
    consumer: "{{ _etcd_parsed_consumers[item.index] }}"
    endpoints: []
    restarts: true
  loop: "{{ _etcd_inventory.consumers[_etcd_parsed_cluster].hosts | default([]) if inventory_hostname == _etcd_delegate else [] }}"
  loop_control:
    label: "{{ item.name }} on {{ item.host }}"
  delegate_to: "{{ item.host }}"
  # An application's host does not hold up the members.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_awaited  # noqa: var-naming[no-role-prefix]
