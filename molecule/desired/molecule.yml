---
# What the inventory says is what runs: each variable gets another value, and each kind of file is changed by hand.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
scenario:
  name: desired
  test_sequence: [create, converge, destroy]
