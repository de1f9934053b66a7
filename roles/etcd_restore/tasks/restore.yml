---
- name: Restore the member
  quorum.etcd.etcd_snapshot:
    predicted: ["{{ _etcd_restore_verified }}", "{{ _etcd_restore_stopped }}"]
  when: inventory_hostname in _etcd_step.hosts
