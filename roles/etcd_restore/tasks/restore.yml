---
- name: Restore the member
  quorum.etcd.etcd_snapshot:
    predicted: ["{{ _etcd_restore_verified }}", "{{ _etcd_restore_stopped }}", "{{ _etcd_restore_unpacked }}"]
  when: inventory_hostname in _etcd_step.hosts
