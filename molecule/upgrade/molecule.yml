---
# Debian's etcd is installed, upgraded over several releases and downgraded, while a client writes.
ansible:
  env:
    # etcd 3.5.16, which needs a newer patch release before 3.6.
    FLAVOUR: debian-13
    ETCD: repository
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: upgrade
  test_sequence: [converge, destroy]
