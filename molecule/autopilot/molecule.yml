---
# The autopilot as the playbooks install it. `testbed/campaign alone` has its repairs under random faults.
ansible:
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: autopilot
  test_sequence: [converge, destroy]
