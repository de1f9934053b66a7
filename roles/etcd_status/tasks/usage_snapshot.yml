---
# `_etcd_status_which` is the result of etcd_inventory that locates the snapshot. A plain file is read where it is.
- name: Obtain the snapshot
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/obtain_snapshot.yml
    apply:
      tags: [always]
  vars:
    _etcd_located: "{{ _etcd_inventory[_etcd_status_which] }}"
    # The catalogue may be that of the other snapshot.
    _etcd_source: "{{ _etcd_catalogue.chosen if _etcd_located.form | default('') == 'time' else _etcd_located }}"
    _etcd_snapshot_purpose: compare
    _etcd_usable_on: "{{ groups.all + [''] }}"

- name: Read the snapshot
  quorum.etcd.etcd_usage:
    path: "{{ _etcd_obtained.path }}"
    origin: "{{ _etcd_obtained.origin }}"
    without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
    top: "{{ _etcd_parsed_usage_top }}"
  delegate_to: "{{ _etcd_obtained.host or 'localhost' }}"
  connection: "{{ omit if _etcd_obtained.host else 'local' }}"
  become: "{{ _etcd_obtained.host != '' }}"
  run_once: true
  any_errors_fatal: true
  register: _etcd_status_usage_read

- name: Note what fills it
  ansible.builtin.set_fact:
    _etcd_status_databases: "{{ _etcd_status_databases | combine({_etcd_status_which: _etcd_status_usage_read.etcd}) }}"
  run_once: true
