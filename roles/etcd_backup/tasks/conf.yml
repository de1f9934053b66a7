---
- name: Plan the jobs
  ansible.builtin.import_tasks: ../../etcd_common/tasks/plan_jobs.yml

- name: Refuse timers that could only fail
  quorum.etcd.etcd_plan:
    state: backup
    clusters: "{{ _etcd_inventory.clusters }}"
    starts: >-
      {{ ['all', 'etcd_backup_run'] | intersect(ansible_run_tags) | length > 0 and 'etcd_backup_run' not in ansible_skip_tags
      and not ansible_check_mode }}
    read: {observed: _etcd_jobs_observed}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_backup_checked

- name: Carry out the plan of the jobs
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
  vars:
    _etcd_steps: "{{ _etcd_jobs_plan.steps | default([]) }}"
