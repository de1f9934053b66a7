---
- name: Show the {{ 'plan' if ansible_check_mode else 'next step' }}
  ansible.builtin.debug:
    msg: "{{ _etcd_step.lines }}"
  run_once: true
  tags: [always]
