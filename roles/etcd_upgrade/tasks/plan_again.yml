---
- name: Check the result, and plan the next step
  ansible.builtin.import_tasks: plan.yml
  vars:
    _etcd_upgrade_previous: "{{ _etcd_upgrade_plan }}"

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
