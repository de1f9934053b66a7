---
# Before endpoints go away. _etcd_consumers_remaining has the others.
- name: Wait until applications know a remaining endpoint, which takes Patroni up to eleven times its ttl
  quorum.etcd.etcd_consumer:
    consumer: "{{ _etcd_parsed_consumers[item.index] }}"
    endpoints: "{{ _etcd_consumers_remaining }}"
    remaining: "{{ _etcd_consumers_remaining }}"
  loop: "{{ _etcd_consumers_own.hosts if inventory_hostname == _etcd_first and 'in_use' not in _etcd_member.forced else [] }}"
  loop_control:
    label: "{{ item.name }} on {{ item.host }}"
  delegate_to: "{{ item.host }}"
  when: item.host not in _etcd_consumers_skipped | default([])
  # The next task reports all of them.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_consumers_waited

- name: Refuse if an application would know no remaining endpoint
  ansible.builtin.fail:
    msg: >-
      {% for result in stranded %}on {{ result.item.host }}: {{ result.msg }}; {% endfor %}{{ _etcd_consumers_advice }};
      to continue anyway: -e etcd_force=in_use
  vars:
    results: "{{ _etcd_consumers_waited.results | default([]) }}"
    away: "{{ results | selectattr('unreachable', 'defined') | selectattr('unreachable') if 'unreachable' not in _etcd_member.forced else [] }}"
    stranded: "{{ results | rejectattr('unreachable', 'defined') | selectattr('failed', 'defined') | selectattr('failed') + away }}"
  when: stranded | length > 0
  any_errors_fatal: true
