---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_adopt

- name: Take over etcd clusters
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_service: "{{ _etcd_service_options }}"
    quorum.etcd.etcd_snapshot: "{{ _etcd_slow_connection }}"
  # No other member stops after one has failed.
  any_errors_fatal: true
  block:
    # Then each member has either its old unit or ours.
    - name: Finish or undo what an interrupted takeover has begun
      quorum.etcd.etcd_service:
        state: takeover_settled

    - name: Inspect the host
      ansible.builtin.import_tasks: inspect.yml

    - name: Inspect the host and its cluster
      quorum.etcd.etcd_info:
        copies: "{{ _etcd_member.copies }}"
      register: _etcd_adopt_observed

    - name: Plan the takeover, and refuse what is unsafe
      quorum.etcd.etcd_plan:
        state: takeover
        clusters: "{{ _etcd_inventory.clusters }}"
        desired: "{{ _etcd_inventory.hosts }}"
        read: {observed: _etcd_adopt_observed, instances: _etcd_adopt_instances}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      register: _etcd_adopt_plan

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_adopt_plan.steps }}"
        _etcd_saves_before: takeover
      tags: [always]
