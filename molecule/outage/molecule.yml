---
# Clusters with etcd 3.4 get 3.5: with authentication while all members are stopped, and without it one member at a time.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
    FLAVOUR: debian-12
    ETCD: package
scenario:
  name: outage
  test_sequence: [create, converge, destroy]
