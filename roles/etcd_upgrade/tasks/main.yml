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

# ansible-core 2.17 renders all defaults for each task, so they only use variables that are known at the start.
- name: Upgrade etcd clusters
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
      binary: "{{ _etcd_parsed_binary }}"
      force: "{{ 'restart' in _etcd_member.forced }}"
    # A large cluster takes long to save. A member that stops answering is noticed sooner.
    quorum.etcd.etcd_snapshot:
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: *ca_cert
      client_cert: *client_cert
      client_key: *client_key
      login_user: *login_user
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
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
