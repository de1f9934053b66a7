---
- name: Rebuild that revision
  vars:
    _etcd_located: {host: "", path: "{{ _etcd_parsed_restore_until | string }}", form: recorded}
    _etcd_snapshot_purpose: compare
  block:
    - name: Choose its timeline
      ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_snapshot.yml

    - name: Bring that to this machine
      ansible.builtin.include_tasks:
        file: ../../etcd_common/tasks/carry_source.yml
        apply:
          tags: [always]
      when: _etcd_source.host != ''

    - name: Rebuild and verify the snapshot
      quorum.etcd.etcd_storage:
        state: saved
        source: "{{ _etcd_source }}"
      module_defaults:
        quorum.etcd.etcd_storage: "{{ _etcd_storage_options | combine(_etcd_saving) }}"
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      check_mode: false
      changed_when: false
      register: _etcd_restore_until

- name: Send it to the member
  quorum.etcd.etcd_send:
    src: "{{ _etcd_restore_until.file.path }}"
    dest: "{{ _etcd_restore_until_file }}"
  check_mode: false
  changed_when: false
  when: inventory_hostname == _etcd_borrowed.host

- name: Find the keys that were deleted since
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_timelines.yml
  vars:
    _etcd_undone_until: "{{ _etcd_parsed_restore_until }}"
    _etcd_parsed_history_since: "{{ _etcd_restore_until.rebuilt.time }}"
    _etcd_parsed_history_until: ""
