---
# Later plays on these hosts can use them.
- name: Tell the hosts of applications what other roles may want to know
  ansible.builtin.set_fact:
    etcd_consumers_endpoints: "{{ _etcd_consumers_plan.endpoints }}"
    etcd_consumers_changed: "{{ item in _etcd_consumers_plan.due | map(attribute='item.host') }}"
  loop: "{{ _etcd_consumers_own.hosts | map(attribute='host') | unique if inventory_hostname in _etcd_step.hosts else [] }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
