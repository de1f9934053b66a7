---
# A cluster of another installer breaks in one way after the other, and is repaired without a takeover, mostly from its host names alone.
# Its units, settings and certificates stay byte for byte. etcdctl and systemctl are the judges. LAYOUT is one of testbed/layouts.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: package
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: rescue
  test_sequence: [converge, destroy]
