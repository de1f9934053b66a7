---
# Restores a cluster from a snapshot, and puts its previous data back; also after interruptions, and without any data.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
scenario:
  name: restore
  test_sequence: [create, prepare, converge, verify, destroy]
