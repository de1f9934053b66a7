---
- name: Plan
  ansible.builtin.import_tasks: plan.yml

- name: Carry out the plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
  vars:
    _etcd_steps: "{{ _etcd_consumers_plans.steps | default([]) }}"
