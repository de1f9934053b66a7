---
- name: Fetch the snapshot
  quorum.etcd.etcd_fetch:
    src: "{{ _etcd_backup_newest.path }}"
    dest: "{{ _etcd_backup_dest }}"
    size: "{{ _etcd_backup_newest.size }}"
    sha256: "{{ _etcd_backup_newest.sha256 }}"
  register: _etcd_backup_fetched
  when: inventory_hostname in _etcd_step.hosts

- name: Verify it on the controller
  quorum.etcd.etcd_snapshot:
    state: verified
    path: "{{ _etcd_backup_dest }}"
  delegate_to: localhost
  connection: local
  become: false
  when: _etcd_backup_fetched is not skipped

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_dest }} holds {{ _etcd_backup_newest.description }}"
  when: _etcd_backup_fetched is not skipped
