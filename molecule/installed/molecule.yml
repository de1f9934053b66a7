---
# The released tarball, and the guides of the documentation site: `walk` runs their commands, as a user who has no name, no home to write to,
# no privileges on the controller and no configuration of Ansible. The oldest and the newest ansible-core take turns.
scenario:
  name: installed
  test_sequence: [converge, destroy]
ansible:
  env:
    HOSTS: --count 4
