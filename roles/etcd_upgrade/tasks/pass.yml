---
- name: Carry out the plan
  ansible.builtin.include_tasks: "{{ _etcd_upgrade_step.name }}.yml"
  loop: "{{ _etcd_upgrade_plan.steps }}"
  loop_control:
    loop_var: _etcd_upgrade_step
    label: "{{ _etcd_upgrade_step.name }}"

- name: Check the result, and plan the next step
  ansible.builtin.include_tasks: plan.yml
  vars:
    _etcd_upgrade_previous: "{{ _etcd_upgrade_plan }}"
  when: not ansible_check_mode

- name: Upgrade to the next version
  ansible.builtin.include_tasks: pass.yml
  when: _etcd_upgrade_plan.steps is truthy and not ansible_check_mode
