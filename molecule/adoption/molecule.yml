---
# A cluster of another installer is described, backed up, taken over, upgraded and grown, while a client writes. One that uses http then gets
# TLS and authentication. LAYOUT is one of testbed/layouts.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: package
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: adoption
  test_sequence: [converge, destroy]
