---
# The life of a cluster: it is created, changed, grown, shrunk, maintained, replaced and removed.
ansible:
  env:
    ROOT_PASSWORD: Etcd.Root
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: lifecycle
  test_sequence: [converge, destroy]
