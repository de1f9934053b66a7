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
    _etcd_selects: true

# From each member, because any of them may be the one that tells a finding.
- name: Send a test message to the receivers
  quorum.etcd.etcd_jobs:
    state: tested
    jobs: "{{ _etcd_member.jobs }}"
    read: {as_json: {receivers: _etcd_receivers}}
  tags: [never, etcd_notify_test]

- name: Monitoring of etcd clusters
  any_errors_fatal: true
  when: _etcd_inventory.tags != ['etcd_notify_test']
  vars:
    _etcd_sets_up_monitors: true
    _etcd_steps: "{{ _etcd_plan.steps }}"
  block:
    - name: Inspect only the certificate of the member
      ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_jobs.yml
      when: "'etcd_metrics' not in _etcd_inventory.tags and 'etcd_autopilot' not in _etcd_inventory.tags"
      # The other members show the CA as well.
      ignore_unreachable: true
      any_errors_fatal: false
      tags: [etcd_monitor_conf]

    - name: Inspect its autopilot too
      ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_jobs.yml
      tags: [etcd_autopilot, etcd_metrics]

    - name: Inspect the servers
      ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_monitors.yml
      tags: [etcd_monitor_conf]

    - name: Plan, and refuse monitoring with which no alert could fire
      quorum.etcd.etcd_plan:
        state: monitor
        clusters: "{{ _etcd_inventory.clusters }}"
        monitored: "{{ _etcd_inventory.monitoring.clusters }}"
        tags: "{{ _etcd_inventory.tags }}"
        read: {observed: _etcd_jobs_observed, servers: _etcd_monitors}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      register: _etcd_plan  # noqa: var-naming[no-role-prefix]
      tags: [always]

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      tags: [always]
