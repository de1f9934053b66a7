---
# Hosts with Debian's package, needrestart and unattended-upgrades are upgraded and rebooted, while tasks fail, runs are killed and a host stays down.
ansible:
  env:
    ETCD: patching
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: reboots
  test_sequence: [converge, destroy]
