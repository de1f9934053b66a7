---
# Hosts that cannot be reached or inspected are part of the result.
- name: Collect configuration and log
  quorum.etcd.etcd_diagnose:
    name: "{{ inventory_hostname }}"
    data_dir: "{{ _etcd_member.data_dir }}"
    wal_dir: "{{ _etcd_member.wal_dir }}"
    binary: "{{ _etcd_member.binary }}"
    login_password: "{{ _etcd_parsed_root_password }}"
    passwords: >-
      {{ (_etcd_parsed_users + _etcd_parsed_consumers | map(attribute='user', default={}) | select('mapping') | list)
         | map(attribute='password', default='') | select | list + [_etcd_parsed_root_password_previous] | select | list }}
  # With -v, Ansible would print megabytes.
  no_log: true
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_diagnose_collected

- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    read: {own: _etcd_inventory}
    cluster: true
    metrics: true
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_connection }}"
  when: _etcd_status_diagnose_collected is reachable
  no_log: true
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_diagnose_observed

- name: Write one file for each cluster
  quorum.etcd.etcd_diagnose:
    state: written
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {collected: _etcd_status_diagnose_collected, observed: _etcd_status_diagnose_observed}
    dir: "{{ _etcd_parsed_diagnose_dir | default(_etcd_inventory.files.diagnoses, true) }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_status_diagnose_written

- name: Show where the files are, and what the logs say
  ansible.builtin.debug:
    msg: "{{ _etcd_status_diagnose_written.report }}"
  run_once: true
