---
# Upgrades a cluster during writes to the newest release, one member in each run. Then the cluster goes back to its state before the last
# upgrade, and is upgraded while it is stopped. At the end, it is downgraded over two series during writes.
ansible:
  env:
    # etcd 3.5.16, which needs a newer patch release before 3.6.
    FLAVOUR: debian-13
    ETCD: package
scenario:
  name: releases
  test_sequence: [create, prepare, converge, destroy]
