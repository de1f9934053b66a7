---
# Hosts without Python: the playbook as root and as a user with sudo, and problems with the executable there.
ansible:
  env:
    FLAVOUR: debian-13
scenario:
  name: no_python
  test_sequence: [converge, destroy]
