---
- name: Have the next run take all hosts again
  quorum.etcd.etcd_reboot:
    state: finished
  when: _etcd_maintain_goes_on
