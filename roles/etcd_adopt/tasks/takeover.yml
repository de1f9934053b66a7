---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_adopt

# ansible-core 2.17 renders all defaults for each task, so they only use variables that are known at the start.
- name: Take over etcd clusters
  module_defaults:
    quorum.etcd.etcd_snapshot: &connection
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: "{{ _etcd_member.ca_cert }}"
      client_cert: "{{ _etcd_member.client_cert }}"
      client_key: "{{ _etcd_member.client_key }}"
      login_user: root
      login_password: "{{ _etcd_parsed_root_password }}"
    quorum.etcd.etcd_info: &member
      <<: *connection
      timeout: "{{ _etcd_parsed_timeout }}"
      data_dir: "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir }}"
    quorum.etcd.etcd_service:
      <<: *member
      host: "{{ inventory_hostname }}"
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
        binary: "{{ _etcd_parsed_binary }}"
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
      tags: [always]
