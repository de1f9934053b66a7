---
- name: Run a drill with the snapshot
  vars:
    _etcd_title: Run a drill with the snapshot
  block:
    - name: Bring the snapshot to a member
      ansible.builtin.import_tasks: ../../etcd_common/tasks/lend_snapshot.yml

    - name: Restore it on a scratch server
      quorum.etcd.etcd_backup:
        state: drilled
        path: "{{ _etcd_borrowed.path }}"
        origin: "{{ _etcd_obtained.file.origin }}"
      register: _etcd_backup_drilled
      when: inventory_hostname == _etcd_borrowed.host

    - name: Report how long it took
      ansible.builtin.debug:
        msg: "{{ _etcd_backup_drilled.message }}"
      when: _etcd_backup_drilled is not skipped
  always:
    - name: Remove the copy of the snapshot
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_lent }}"
        state: absent
      check_mode: false
      changed_when: false
      when: inventory_hostname == _etcd_borrowed.host
