---
# Real damage to real members: problems are repaired, and no data is lost that could be kept.
ansible:
  env:
    IDLE_TIMERS: backup drill autopilot
scenario:
  name: recover
  test_sequence: [create, prepare, converge, verify, destroy]
