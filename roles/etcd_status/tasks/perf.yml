---
# The host of the leader writes. How that affects all members is measured afterwards.
- name: Write to the clusters for some seconds
  quorum.etcd.etcd_perf:
    mode: active
    load: "{{ _etcd_parsed_perf_load }}"
    seconds: "{{ _etcd_parsed_perf_seconds }}"
    data_dir: "{{ _etcd_member.data_dir }}"
  module_defaults:
    quorum.etcd.etcd_perf: "{{ _etcd_connection }}"
  when: _etcd_parsed_perf == 'active'
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_perf_written

- name: Measure the members
  quorum.etcd.etcd_perf:
    login_user: null
    login_password: null
    heartbeat_interval: "{{ _etcd_parsed_heartbeat_interval }}"
  module_defaults:
    quorum.etcd.etcd_perf: "{{ _etcd_connection }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_perf_measured

- name: Find out what is slow
  quorum.etcd.etcd_plan:
    state: perf
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {measured: _etcd_status_perf_measured, written: _etcd_status_perf_written}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_status_perf_plan

- name: Show how fast the clusters are
  ansible.builtin.debug:
    msg: "{{ _etcd_status_perf_plan.perf if _etcd_parsed_status_format == 'json' else _etcd_status_perf_plan.report }}"
  run_once: true

- name: Write the results as JSON
  ansible.builtin.import_tasks: json.yml

- name: Fail if the load did not begin, or stopped early
  ansible.builtin.fail:
    msg: "{{ _etcd_status_perf_plan.stopped | join('; ') }}"
  when: _etcd_status_perf_plan.stopped | length > 0
  run_once: true
