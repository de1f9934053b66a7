---
- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ _etcd_step.lines }}"
  run_once: true
