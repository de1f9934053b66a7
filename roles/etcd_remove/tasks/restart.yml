---
# If it does not serve again, no member has left yet. It can leave in the next run, as a member that is down.
- name: Restart the last one that leaves, so that its clients look for the remaining members
  quorum.etcd.etcd_service:
    state: restarted
    restart_when: always
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  tags: [etcd_leave]
