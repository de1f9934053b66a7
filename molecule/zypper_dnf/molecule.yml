---
# Real dnf and zypper install etcd, and upgrade all other packages before a reboot.
ansible:
  env:
    ETCD: rpm
    FLAVOUR: debian-13
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: zypper_dnf
  test_sequence: [converge, destroy]
