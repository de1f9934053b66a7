---
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ _etcd_done + _etcd_plan.closing }}"
  # After a failure in a step, not all of it is true. A host that was down from the start has no steps.
  when: _etcd_plan.hosts | difference(ansible_play_hosts) | length == 0
  run_once: true
