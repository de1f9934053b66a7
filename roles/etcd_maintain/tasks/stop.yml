---
# All together, because the last ones have no quorum.
- name: Stop etcd until it is started, or the host boots
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  when: inventory_hostname in _etcd_step.hosts
