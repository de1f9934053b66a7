---
# Each release in testbed/releases is built, and creates a cluster with backups. This one takes it over without losing a write.
ansible:
  env:
    # Their executables are linked with the libc of this machine, which may be Debian 13.
    FLAVOUR: debian-13
scenario:
  name: takeover
  test_sequence: [converge, destroy]
