---
# PostgreSQL keeps its leader while all members of its cluster are replaced, and through passwords, certificates and an upgrade. After each step,
# all applications know the members that there are.
ansible:
  env:
    ETCD: '3.5'
    HOSTS: --count 5
scenario:
  name: consumers
  test_sequence: [converge, destroy]
