---
- name: Put the previous data back
  quorum.etcd.etcd_data:
    predicted: ["{{ _etcd_restore_stopped }}"]
  register: _etcd_restore_returned
  when: inventory_hostname in _etcd_step.hosts
