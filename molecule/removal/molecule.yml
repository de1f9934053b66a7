---
# Removes members, running or not, and then the whole cluster.
ansible:
  env:
    HOSTS: --count 5
scenario:
  name: removal
  test_sequence: [create, prepare, converge, verify, destroy]
