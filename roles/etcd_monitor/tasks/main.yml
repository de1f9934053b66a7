---
# All hosts are checked before any is changed.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_monitor
  tags: [always]

- name: Monitoring of etcd clusters
  any_errors_fatal: true
  module_defaults:
    quorum.etcd.etcd_monitor:
      foreign_files: "{{ _etcd_foreign_files }}"
      clusters: "{{ _etcd_inventory.monitoring.clusters }}"
      targets: "{{ _etcd_inventory.targets }}"
      targets_dir: "{{ _etcd_parsed_targets_dir }}"
      dir: "{{ _etcd_monitor_dir }}"
      timeout: "{{ _etcd_parsed_timeout }}"
  block:
    - name: Plan the timer that exports the status of the member
      ansible.builtin.import_tasks: ../../etcd_common/tasks/plan_jobs.yml
      # So that one run names what the servers lack too.
      ignore_errors: true  # noqa: ignore-errors
      tags: [etcd_metrics]

    - name: Inspect the servers
      ansible.builtin.import_tasks: inspect.yml
      tags: [etcd_monitor_conf]

    - name: Refuse members whose status would not be served
      ansible.builtin.fail:
        msg: "{{ _etcd_jobs_plan.msg }}"
      when: _etcd_jobs_plan is failed
      run_once: true
      tags: [etcd_metrics]

    - name: Carry out the plan of the jobs
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_jobs_plan.steps | default([]) }}"
      tags: [etcd_metrics]

    - name: Configure the servers
      ansible.builtin.import_tasks: configure.yml
      tags: [etcd_monitor_conf]
