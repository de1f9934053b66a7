---
- name: Copy the snapshot to all hosts
  block:
    - name: Fetch the snapshot from its host
      quorum.etcd.etcd_fetch:
        src: "{{ _etcd_restore_file.path }}"
        dest: "{{ _etcd_restore_all.source }}"
        size: "{{ _etcd_restore_all.snapshot.size }}"
        sha256: "{{ _etcd_restore_all.snapshot.sha256 }}"
      delegate_to: "{{ _etcd_restore_file.host or 'localhost' }}"
      run_once: true
      when: _etcd_restore_file.host != '' and not ansible_check_mode

    - name: Send the snapshot of {{ _etcd_restore_all.snapshot.size | human_readable }}
      quorum.etcd.etcd_send:
        src: "{{ _etcd_restore_all.source }}"
        dest: "{{ _etcd_restore_copy }}"
        sha256: "{{ _etcd_restore_all.snapshot.sha256 }}"
      register: _etcd_restore_sent
      ignore_errors: true
  always:
    # Also the file that an interrupted run has fetched.
    - name: Remove the fetched snapshot
      quorum.etcd.etcd_fetch:
        dest: "{{ _etcd_restore_all.fetched }}"
        state: absent
      run_once: true
      when: not ansible_check_mode

- name: Check that all hosts have the snapshot
  quorum.etcd.etcd_plan:
    state: restore_ready
    restore: "{{ _etcd_restore_all }}"
    read: {predicted: _etcd_restore_predicted, sent: _etcd_restore_sent}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_plan

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
