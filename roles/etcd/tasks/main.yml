---
# Inspect, plan, act. Each step of the plan is a file in this directory, or in that of etcd_common.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_configures: true

- name: An etcd cluster
  module_defaults:
    quorum.etcd.etcd_data: "{{ _etcd_member.options.data }}"
    quorum.etcd.etcd_service: "{{ _etcd_service_options }}"
    quorum.etcd.etcd_member: "{{ _etcd_member_options }}"
    # Without expressions, because each takes time on every host: it reads the variables itself.
    quorum.etcd.etcd_info:
      ca_cert: /etc/etcd/ca.crt
      client_cert: /etc/etcd/server.crt
      client_key: /etc/etcd/server.key
      login_user: root
  vars:
    # Until the member restarts, it listens where it was started.
    _etcd_former_urls: "{{ _etcd_info.etcd.client_urls | default([]) }}"
  block:
    - name: Inspect the host
      ansible.builtin.import_tasks: inspect_host.yml
      tags: [always, etcd_assert]

    - name: Plan
      ansible.builtin.import_tasks: plan.yml
      tags: [always, etcd_assert]

    - name: Remove the existing instance
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_remove
        rolespec_validate: false
        apply:
          tags: [etcd_clean, etcd_purge]
      when: _etcd_inventory.steps.clean
      tags: [never, etcd_clean, etcd_purge]

    # A task takes time on every host, even when it is skipped. Only for our own playbook, because the play ends here.
    # Not after a host has failed, because the run would then end without an error.
    - name: End a run without changes
      ansible.builtin.meta: end_batch
      when: _etcd_alone | default(false) and not _etcd_plan.steps and ansible_play_hosts | length == ansible_play_hosts_all | length
      # The plan decides what these select. They stand here for --list-tags. A run that skips one of them only ends a task later.
      tags:
        - always
        - add_metrics
        - etcd_auth
        - etcd_ca_rotate
        - etcd_cert
        - etcd_cert_copy
        - etcd_cert_issue
        - etcd_conf
        - etcd_config
        - etcd_consumers
        - etcd_dir
        - etcd_env
        - etcd_install
        - etcd_jobs
        - etcd_launch
        - etcd_member
        - etcd_register
        - register

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_plan.steps }}"
      tags: [always]
