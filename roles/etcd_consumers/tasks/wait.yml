---
# Before endpoints go away.
- name: Wait until applications know a remaining endpoint, which takes Patroni up to eleven times its ttl
  quorum.etcd.etcd_consumer:
    consumer: "{{ _etcd_parsed_consumers[item.index] }}"
    login: "{{ _etcd_member.authentication }}"
    endpoints: "{{ _etcd_consumers_plan.remaining }}"
    remaining: "{{ _etcd_consumers_plan.remaining }}"
  loop: "{{ _etcd_consumers_plan.waits if inventory_hostname == _etcd_first else [] }}"
  loop_control:
    label: "{{ item.name }} on {{ item.host }}"
  delegate_to: "{{ item.host }}"
  # The next task reports all of them.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_consumers_waited

- name: Refuse if an application would know no remaining endpoint
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_consumers_awaited: _etcd_consumers_waited
