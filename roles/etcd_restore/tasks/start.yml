---
# A member that reports a wrong password does serve.
- name: Start the members and wait until they serve
  quorum.etcd.etcd_service:
    state: started
    predicted: ["{{ _etcd_restore_stopped }}"]
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_restore_started
  failed_when: _etcd_restore_started.failed | default(false) and _etcd_restore_started.error.kind | default('') != 'auth'
