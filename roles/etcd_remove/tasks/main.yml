---
# The tasks of the steps keep their tags, so that only a run that selects them removes anything.
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_removes: true

# ansible-core 2.17 renders all defaults for each task, so they only use variables that are known at the start.
- name: Remove etcd members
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
      state: stopped
      enabled: false
    quorum.etcd.etcd_data:
      data_dir: *data_dir
    # These run on another host than the one to remove.
    quorum.etcd.etcd_member:
      <<: &elsewhere
        ca_cert: *ca_cert
        client_cert: *client_cert
        client_key: *client_key
        login_user: *login_user
      timeout: *timeout
    quorum.etcd.etcd_auth:
      <<: *elsewhere
      endpoints: "{{ _etcd_member.endpoints }}"
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: *timeout
    # A large cluster takes long to save. A member that stops answering is noticed sooner.
    quorum.etcd.etcd_snapshot:
      <<: *elsewhere
      timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
  block:
    - name: Check what is safe
      ansible.builtin.import_tasks: safeguard.yml
      tags: [always, etcd_safeguard]

    - name: Pause before the first change
      ansible.builtin.pause:
        seconds: 3
      when: _etcd_remove_plan.steps is truthy and not ansible_check_mode
      tags: [etcd_pause]

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
      vars:
        _etcd_steps: "{{ _etcd_remove_plan.steps }}"

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ _etcd_remove_plan.summary }}"
      # After a failure, not all of it is true.
      when: _etcd_remove_plan.summary is truthy and ansible_play_hosts | length == ansible_play_hosts_all | length
      run_once: true
      # --list-tags does not read included files.
      tags: [etcd_deregister, deregister, rm_metrics, etcd_snapshot, etcd_leave, etcd_svc, etcd_stop, etcd_data, etcd_pkg]
