---
- name: Rebuild that revision
  ansible.builtin.import_tasks: ../../etcd_common/tasks/obtain_snapshot.yml
  vars:
    _etcd_located: {host: "", path: "{{ _etcd_parsed_restore_until | string }}", form: recorded}
    _etcd_snapshot_purpose: compare
    _etcd_usable_on: []

- name: Send it to the member
  quorum.etcd.etcd_send:
    src: "{{ _etcd_obtained.path }}"
    dest: "{{ _etcd_restore_until_file }}"
  check_mode: false
  changed_when: false
  when: inventory_hostname == _etcd_borrowed.host

- name: Find the keys that were deleted since
  ansible.builtin.import_tasks: ../../etcd_common/tasks/scan_period.yml
  vars:
    _etcd_undone_until: "{{ _etcd_parsed_restore_until }}"
    _etcd_parsed_history_since: "{{ _etcd_rebuilt.rebuilt.time }}"
    _etcd_parsed_history_until: ""
