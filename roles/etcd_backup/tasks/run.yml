---
# On all members at once, as the timers do.
- name: Take a backup on one member
  quorum.etcd.etcd_backup:
    state: taken
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_backup_taken
