---
# Scheduled backups: what goes wrong is reported, and a drill restores a snapshot.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
    HOSTS: --count 3
    IDLE_TIMERS: ''
scenario:
  name: backup
  test_sequence: [create, converge, verify, destroy]
