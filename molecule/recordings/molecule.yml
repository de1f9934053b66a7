---
# Fails if real hosts no longer return the facts in testbed/plans/tests/recorded/recordings. RECORD=yes rewrites them.
ansible:
  env:
    IDLE_TIMERS: backup drill autopilot
    # The recordings belong to one kind of host.
    CORE: main
    ETCD: package
    FLAVOUR: debian-13
scenario:
  name: recordings
  test_sequence: [converge, destroy]
