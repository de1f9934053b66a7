---
# From here on, etcd starts on no host until all of them have the restored data, or their previous data.
- name: Record the restore, and prevent etcd from starting
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_directories }}"
    files: "{{ _etcd_restore_this.files.stop }}"
  when: "'record' in _etcd_restore_steps"

- name: Stop all members
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  register: _etcd_restore_stopped

- name: Restore the member
  quorum.etcd.etcd_snapshot:
    predicted: ["{{ _etcd_restore_verified }}", "{{ _etcd_restore_stopped }}"]
  when: "'restore' in _etcd_restore_steps"

- name: Roll back
  ansible.builtin.include_tasks:
    file: rollback.yml
    apply:
      tags: [etcd_restore, etcd_rollback]
  when: _etcd_restore_all.rollback
