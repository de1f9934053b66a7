---
# Adds the changes in `_etcd_source` to `_etcd_scanned`, or its unusable files to `_etcd_damaged`.
- name: Read the changes on their host
  quorum.etcd.etcd_storage:
    state: scanned
    cluster: "{{ _etcd_parsed_cluster }}"
    selection: "{{ _etcd_source.selection }}"
    origin: "{{ _etcd_source.host }}"
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    damaged: "{{ _etcd_damaged | default([]) }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
    max_size: "{{ _etcd_parsed_backup_max_size }}"
    query: "{{ _etcd_catalogue.query }}"
    dest: "{{ _etcd_parsed_backup_dir }}"
  delegate_to: "{{ _etcd_source.host or inventory_hostname }}"
  run_once: true
  when: _etcd_source.host != '' and not _etcd_source.selection.encrypted
  register: _etcd_scanned_there  # noqa: var-naming[no-role-prefix]

- name: Fetch an encrypted recording
  ansible.builtin.import_tasks: ../../etcd_common/tasks/fetch_recording.yml
  when: _etcd_scanned_there is skipped

- name: Read the changes on this machine
  quorum.etcd.etcd_storage:
    state: scanned
    cluster: "{{ _etcd_parsed_cluster }}"
    selection: "{{ _etcd_source.selection }}"
    origin: "{{ _etcd_source.host }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
    src: "{{ _etcd_gathered_here if _etcd_source.host else omit }}"
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    damaged: "{{ _etcd_damaged | default([]) }}"
    credentials: "{{ _etcd_credentials }}"
    identity: "{{ _etcd_private_key | default(omit, true) if _etcd_source.selection.encrypted else omit }}"
    max_size: "{{ _etcd_parsed_backup_max_size }}"
    query: "{{ _etcd_catalogue.query }}"
    dest: "{{ lookup('quorum.etcd.etcd_scratch') }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  when: _etcd_scanned_there is skipped
  register: _etcd_scanned_here  # noqa: var-naming[no-role-prefix]

- name: Note the changes  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    _etcd_scanned: "{{ (_etcd_scanned if _etcd_scan_index else []) + [_etcd_scan.changes | default(none)] }}"
    _etcd_damaged: "{{ _etcd_damaged | default([]) + _etcd_scan.damaged | default([]) }}"
  vars:
    _etcd_scan: "{{ _etcd_scanned_here if _etcd_scanned_there is skipped else _etcd_scanned_there }}"
  run_once: true
