---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_maintain
  tags: [always]

# The plan decides what the tags of the run ask for, so all of them select all tasks.
- name: Maintain the clusters
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_maintenance: "{{ _etcd_slow_connection }}"
    quorum.etcd.etcd_service: "{{ _etcd_service_options }}"
    quorum.etcd.etcd_snapshot: "{{ _etcd_slow_connection }}"
  block:
    - name: Plan the maintenance
      ansible.builtin.import_tasks: plan.yml
      tags: &maintains [etcd_defrag, etcd_compact, etcd_disarm, etcd_move_leader, etcd_reboot, etcd_stop, etcd_start]

    # Before anything else changes, because a schedule that is not valid is refused, and so are units of others.
    - name: Schedule defragmentation
      # The next run does it on hosts that cannot be reached.
      ignore_unreachable: true
      tags: [etcd_maintain_conf]
      block:
        - name: Inspect the job
          ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_jobs.yml

        - name: Plan the job, and refuse one that could only fail
          quorum.etcd.etcd_plan:
            state: jobs
            clusters: "{{ _etcd_inventory.clusters }}"
            read: {observed: _etcd_jobs_observed}
          delegate_to: localhost
          connection: local
          become: false
          run_once: true
          register: _etcd_maintain_jobs

        - name: Carry out the plan of the jobs
          ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
          vars:
            _etcd_steps: "{{ _etcd_maintain_jobs.steps | default([]) }}"

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_maintain_plan.steps | default([]) }}"
        _etcd_saves_before: stop
      tags: *maintains

# Without tags, so that it is for a run that has none either.
- name: Say that the hosts were not patched
  ansible.builtin.debug:
    msg: "no host was patched or rebooted: etcd_maintain_tasks, etcd_maintain_tasks_after and etcd_reboot_when apply only with -t etcd_reboot"
  run_once: true
  when:
    - "'etcd_reboot' not in ansible_run_tags"
    - _etcd_parsed_maintain_tasks is truthy or _etcd_parsed_maintain_tasks_after is truthy or _etcd_parsed_reboot_when != 'always'
