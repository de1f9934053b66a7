---
# Restarts have a plan of their own, because only the hosts know which changes need one.
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ _etcd_step.lines | select('match', 'done') | list + _etcd_restarted + _etcd_step.lines | reject('match', 'done') | list }}"
  vars:
    _etcd_restarted: "{{ _etcd_waves.summary if 'plan_restarts' in _etcd_plan.steps | map(attribute='name') else [] }}"
  # After a failure, not all of it is true.
  when: ansible_play_hosts | length == ansible_play_hosts_all | length
  run_once: true
