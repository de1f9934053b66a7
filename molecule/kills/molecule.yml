---
# A takeover, a move to TLS and a rotation of the CA are each killed 20 times at random points, some of them with a power cut. SEED replays it.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: package
scenario:
  name: kills
  test_sequence: [create, converge, destroy]
