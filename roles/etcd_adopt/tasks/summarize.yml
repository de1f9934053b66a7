---
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ _etcd_adopt_step.lines }}"
  run_once: true
