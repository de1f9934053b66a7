---
- name: Plan with the state of the clusters
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_inspected: true

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
