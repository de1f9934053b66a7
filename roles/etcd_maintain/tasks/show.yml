---
- name: Show the next step
  ansible.builtin.debug:
    msg: "{{ _etcd_maintain_step.lines }}"
  run_once: true
