---
# Inspects, reports, repairs, and inspects again, until it can repair no more.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_recover

# ansible-core 2.17 renders all defaults for each task, so they only use variables that are known at the start.
- name: Repair etcd clusters
  module_defaults:
    quorum.etcd.etcd_info: &member
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: &ca_cert /etc/etcd/ca.crt
      client_cert: &client_cert "{{ _etcd_client.cert }}"
      client_key: &client_key "{{ _etcd_client.key }}"
      login_user: &login_user root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: &timeout "{{ _etcd_parsed_timeout }}"
      data_dir: &data_dir "{{ _etcd_parsed_data }}"
      wal_dir: "{{ _etcd_member.wal_dir }}"
    quorum.etcd.etcd_service:
      <<: *member
      host: "{{ inventory_hostname }}"
    quorum.etcd.etcd_data:
      data_dir: *data_dir
    # These run on another host than the one that they are about.
    quorum.etcd.etcd_member:
      <<: &elsewhere
        ca_cert: *ca_cert
        client_cert: *client_cert
        client_key: *client_key
        login_user: *login_user
      timeout: *timeout
    # Members with a large database need more time.
    quorum.etcd.etcd_maintenance:
      <<: *elsewhere
      timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
  vars:
    _etcd_steps: "{{ _etcd_recover_plan.steps }}"
    _etcd_leaving: "{{ _etcd_recover_all.leaving }}"
  block:
    - name: Plan the repairs
      ansible.builtin.import_tasks: look.yml

    - name: Repair the clusters
      ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
      when: _etcd_steps is truthy
