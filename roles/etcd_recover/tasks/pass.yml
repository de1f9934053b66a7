---
- name: Carry out the plan
  ansible.builtin.include_tasks: "{{ _etcd_recover_step.name }}.yml"
  loop: "{{ _etcd_recover_plan.steps }}"
  loop_control:
    loop_var: _etcd_recover_step
    label: "{{ _etcd_recover_step.name }}"

- name: Inspect again
  ansible.builtin.include_tasks: look.yml
  vars:
    _etcd_recover_last: "{{ _etcd_recover_all }}"
  when: not ansible_check_mode

# A member that does not start is replaced in the next pass, and space is freed once all members serve. After five passes the plan has no
# steps left.
- name: Continue
  ansible.builtin.include_tasks: pass.yml
  when: _etcd_recover_plan.steps is truthy and not ansible_check_mode
