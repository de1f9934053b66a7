---
- name: Stop and disable members
  quorum.etcd.etcd_service:
    state: stopped
    enabled: false
    force: true
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  register: _etcd_recover_stopped
