---
# Only with etcd_force=outage. No member serves before the others have the new release, so no host can put its old one back by itself.
- name: Stop all members
  quorum.etcd.etcd_service:
    state: stopped
    kill: true
    force: true
  when: inventory_hostname in _etcd_step.hosts
