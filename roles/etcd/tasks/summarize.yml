---
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ (_etcd_done + _etcd_plan.closing) | reject('in', _etcd_left | map('extract', _etcd_plan.summary_of_jobs) | flatten) | list }}"
  vars:
    # A job that a host could not apply is a warning.
    _etcd_left: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='_etcd_jobs.left', default=[]) | flatten }}"
  # After a failure in a step, not all of it is true. A host that was down from the start has no steps.
  when: _etcd_plan.hosts | difference(ansible_play_hosts) | length == 0
  run_once: true
