---
# Patroni at its default timing keeps its leader while the only member is replaced, while the port changes, and while members
# restart right after that. Each of the three waits for Patroni's next request for the members, which takes more than five minutes.
ansible:
  env:
    ETCD: '3.6'
    HOSTS: --count 2
scenario:
  name: patroni
  test_sequence: [create, converge, destroy]
