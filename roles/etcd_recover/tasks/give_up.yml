---
- name: Report what is left to do
  ansible.builtin.fail:
    msg: "{{ _etcd_recover_plan.remains }}"
  run_once: true
