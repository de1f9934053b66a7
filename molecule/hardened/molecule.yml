---
# Hosts as a security baseline leaves them: firewalld or ufw, a strict sudo, and home directories without programs.
ansible:
  env:
    ETCD: firewalls
    FLAVOUR: debian-13
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: hardened
  test_sequence: [converge, destroy]
