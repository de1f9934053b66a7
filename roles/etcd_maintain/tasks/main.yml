---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  tags: [always]

# The plan decides what the tags of the run ask for, so all of them select all tasks.
- name: Maintain the clusters
  module_defaults:
    quorum.etcd.etcd_info: &member
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: &ca_cert /etc/etcd/ca.crt
      client_cert: &client_cert "{{ _etcd_client.cert }}"
      client_key: &client_key "{{ _etcd_client.key }}"
      login_user: &login_user root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: "{{ _etcd_parsed_timeout }}"
      data_dir: "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir }}"
    quorum.etcd.etcd_service:
      <<: *member
      host: "{{ inventory_hostname }}"
    # Large databases take minutes.
    quorum.etcd.etcd_snapshot: &patient
      ca_cert: *ca_cert
      client_cert: *client_cert
      client_key: *client_key
      login_user: *login_user
      timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
    quorum.etcd.etcd_maintenance: *patient
  block:
    - name: Plan the maintenance
      ansible.builtin.import_tasks: plan.yml
      tags: &maintains [etcd_defrag, etcd_compact, etcd_disarm, etcd_move_leader, etcd_stop, etcd_start]

    # Before anything else changes, because a schedule that is not valid is refused, and so are units of others.
    - name: Check that all hosts can get the schedule
      quorum.etcd.etcd_conf: &schedule
        directories: "{{ [{'path': '/etc/etcd', 'preserve': true}] if _etcd_maintain_is_guest else [] }}"
        files: "{{ _etcd_maintain_program + _etcd_maintain_files + _etcd_maintain_metrics + ([_etcd_password_file] if _etcd_maintain_is_guest else []) }}"
        root_password: "{{ _etcd_parsed_root_password if _etcd_maintain_is_guest else omit }}"
        foreign_files: "{{ _etcd_foreign_files }}"
        reserved: "{{ _etcd_maintain_reserved }}"
        units: [etcd-defrag.timer]
        schedules:
          etcd_defrag_schedule: "{{ _etcd_parsed_defrag_schedule }}"
      check_mode: true
      diff: false
      changed_when: false
      when: _etcd_parsed_defrag_schedule is truthy and not ansible_check_mode
      any_errors_fatal: true
      ignore_unreachable: true
      tags: [etcd_maintain_conf]

    # The next run writes it to hosts that cannot be reached.
    - name: Schedule defragmentation
      quorum.etcd.etcd_conf: *schedule
      ignore_unreachable: true
      tags: [etcd_maintain_conf]

    - name: Carry out the plan
      ansible.builtin.include_tasks:
        file: "{{ _etcd_maintain_step.name }}.yml"
        apply:
          tags: [always]
      loop: "{{ _etcd_maintain_plan.steps }}"
      loop_control:
        loop_var: _etcd_maintain_step
        label: "{{ _etcd_maintain_step.name }}"
      tags: *maintains
