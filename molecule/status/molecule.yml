---
# The status names what is wrong, with the command that corrects it, and that command does.
ansible:
  env:
    IDLE_TIMERS: backup drill autopilot
    # The status names etcd 3.5.16 as an old release.
    ETCD: package
    FLAVOUR: debian-13
scenario:
  name: status
  test_sequence: [create, converge, destroy]
