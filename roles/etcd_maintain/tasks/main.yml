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
    - name: Schedule defragmentation
      # The next run does it on hosts that cannot be reached.
      ignore_unreachable: true
      tags: [etcd_maintain_conf]
      block:
        - name: Plan the job
          ansible.builtin.import_tasks: ../../etcd_common/tasks/plan_jobs.yml

        - name: Carry out the plan of the jobs
          ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
          vars:
            _etcd_steps: "{{ _etcd_jobs_plan.steps | default([]) }}"

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_maintain_plan.steps | default([]) }}"
      tags: *maintains
