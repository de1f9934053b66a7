---
- name: Save it on a member
  ansible.builtin.import_tasks: ../../etcd_common/tasks/snapshot.yml
  vars:
    _etcd_saves_before: upgrade

- name: Fetch the snapshot
  quorum.etcd.etcd_fetch:
    src: "{{ _etcd_saved.snapshot.path }}"
    dest: &fetched "{{ _etcd_upgrade_backups }}/{{ _etcd_saved.snapshot.path | basename }}"
    size: "{{ _etcd_saved.snapshot.size }}"
    sha256: "{{ _etcd_saved.snapshot.sha256 }}"
  when: _etcd_saved is not skipped and not ansible_check_mode

- name: Report where the snapshot is on the controller
  ansible.builtin.debug:
    msg: *fetched
  when: _etcd_saved is not skipped and not ansible_check_mode
