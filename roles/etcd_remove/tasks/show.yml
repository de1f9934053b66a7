---
- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ _etcd_remove_step.lines }}"
  run_once: true
  tags: [always]
