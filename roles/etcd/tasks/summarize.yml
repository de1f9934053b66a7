---
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ _etcd_done + _etcd_plan.closing }}"
  # After a failure, not all of it is true.
  when: ansible_play_hosts | length == ansible_play_hosts_all | length
  run_once: true
