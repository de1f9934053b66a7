---
# PostgreSQL under a real Patroni keeps its leader while its cluster is taken over, moves to TLS, and gets authentication.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: package
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: adopted_patroni
  test_sequence: [converge, destroy]
