---
# One version after the other: plan, carry out the steps, and plan again, which also checks the result.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_upgrade
  tags: [always, etcd_upgrade_plan]

- name: Upgrade etcd clusters
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_service: "{{ _etcd_service_options | combine({'force': 'restart' in _etcd_member.forced}) }}"
    quorum.etcd.etcd_snapshot: "{{ _etcd_slow_connection }}"
  # No other member stops after one has failed.
  any_errors_fatal: true
  vars:
    _etcd_steps: "{{ _etcd_upgrade_plan.steps }}"
  block:
    # Old ones may not work with the new version.
    - name: Inspect the applications that use the cluster
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_consumers
        tasks_from: upgrade.yml
        rolespec_validate: false
        apply:
          tags: [always, etcd_upgrade_plan]
      when: _etcd_inventory.consumers | length > 0
      tags: [always, etcd_upgrade_plan]

    - name: Plan the upgrade
      ansible.builtin.import_tasks: plan.yml
      tags: [always, etcd_upgrade_plan]

    - name: Upgrade the clusters
      ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
      when: _etcd_steps is truthy
