---
- name: Inspect the host
  quorum.etcd.etcd_info:
    binary: "{{ _etcd_member.binary }}"
    endpoints: "{{ _etcd_member.endpoints }}"
    data_dir: "{{ _etcd_member.data_dir }}"
    wal_dir: "{{ _etcd_member.wal_dir }}"
    cluster: false
    ca_cert: "{{ _etcd_member.ca_cert }}"
    client_cert: "{{ _etcd_member.client_cert }}"
    client_key: "{{ _etcd_member.client_key }}"
  register: _etcd_backup_observed

- name: Refuse timers that could only fail
  quorum.etcd.etcd_plan:
    state: backup
    clusters: "{{ _etcd_inventory.clusters }}"
    starts: >-
      {{ ['all', 'etcd_backup_run'] | intersect(ansible_run_tags) | length > 0 and 'etcd_backup_run' not in ansible_skip_tags
      and not ansible_check_mode }}
    read: {observed: _etcd_backup_observed}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_backup_checked

- name: Refuse destinations that could only fail
  quorum.etcd.etcd_backup:
    state: checked
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    dir: "{{ _etcd_parsed_backup_dir }}"
    credentials: "{{ _etcd_credentials_file.content | string }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
  any_errors_fatal: true
