---
# Every example in the documentation of the modules runs, as it is written, on a cluster that the roles created, and does it no harm.
ansible:
  env:
    # The examples install the distribution's packages, and then a newer patch release.
    FLAVOUR: debian-13
    ETCD: package
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: examples
  test_sequence: [converge, verify, destroy]
