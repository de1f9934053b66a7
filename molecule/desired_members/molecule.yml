---
# The scenario desired, for the variables of installation, names, addresses, protection and certificates. Most of it has one member.
ansible:
  env:
    ETCD: repository
    FLAVOUR: debian-13
    HOSTS: --count 2
    ROOT_PASSWORD: Etcd.Root
scenario:
  name: desired_members
  test_sequence: [create, prepare, converge, destroy]
