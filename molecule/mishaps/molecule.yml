---
# Runs beside a stopped member, a full disk and hosts that lose power.
ansible:
  env:
    ETCD: repository
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: mishaps
  test_sequence: [converge, destroy]
