---
# The data of all three members is damaged, in a cluster with authentication whose log does not go back to its start.
ansible:
  env:
    IDLE_TIMERS: backup drill autopilot
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: salvage
  test_sequence: [converge, destroy]
