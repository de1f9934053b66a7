---
- name: Stop all members
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  register: _etcd_restore_stopped
