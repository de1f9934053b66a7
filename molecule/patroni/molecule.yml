---
# Patroni at its default timing keeps its leader while the only member is replaced, and while the port changes. Each of the two waits for
# Patroni's next request for the members, which takes more than five minutes.
ansible:
  env:
    ETCD: '3.6'
    HOSTS: --count 2
scenario:
  name: patroni
  test_sequence: [create, converge, destroy]
