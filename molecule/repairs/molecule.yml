---
# Repairs that keep all data: no keys yet, new addresses, renamed data, clusters of one, NOSPACE, and a removal under a writer.
ansible:
  env:
    IDLE_TIMERS: backup drill autopilot
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: repairs
  test_sequence: [converge, destroy]
