---
# Hosts with Debian's package are upgraded and rebooted, while tasks fail, runs are killed and a host stays down.
ansible:
  env:
    ETCD: package
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: reboots
  test_sequence: [create, converge, destroy]
