---
- name: Plan with the state of the clusters
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_inspected: true

- name: Carry out that plan
  ansible.builtin.include_tasks: "{{ _etcd_next.name }}.yml"
  vars:
    _etcd_step: "{{ _etcd_next }}"
  loop: "{{ _etcd_plan.steps }}"
  loop_control:
    loop_var: _etcd_next
    label: "{{ _etcd_next.name }}"
