---
- name: Obtain the snapshot
  ansible.builtin.import_tasks: ../../etcd_common/tasks/obtain_snapshot.yml
  vars:
    _etcd_usable_on: []

- name: Keep it
  quorum.etcd.etcd_storage:
    state: unpacked
    src: "{{ _etcd_obtained.file.path }}"
    dest: "{{ _etcd_backup_kept }}"
    max_size: "{{ _etcd_parsed_backup_max_size }}"
    without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_kept }} {{ 'would hold' if ansible_check_mode else 'holds' }} {{ _etcd_obtained.file.origin }}, unpacked and verified"
  run_once: true
