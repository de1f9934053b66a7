---
- name: Plan, and refuse what is unsafe
  quorum.etcd.etcd_plan:
    state: start
    starts: "{{ _etcd_inventory.steps.starts }}"
    inspected: "{{ _etcd_inspected | default(false) }}"
    round: "{{ _etcd_round | default(0) }}"
    done: "{{ _etcd_done_before | default([]) }}"
    done_of_jobs: "{{ _etcd_done_of_jobs_before | default({}) }}"
    recovers: "{{ not _etcd_summarizes }}"
    forks: "{{ ansible_forks }}"
    monitors: "{{ _etcd_inventory.monitors | map(attribute='host') }}"
    read:
      observed: _etcd_info
      outside: _etcd_asked
      servers: _etcd_monitors
      options: {clusters: _etcd_inventory.clusters, desired: _etcd_inventory.hosts, steps: _etcd_inventory.steps}
    batched: "{{ ansible_play_hosts | difference(ansible_play_batch) }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_plan
