---
# Backups in an emulator of Google Cloud Storage on the fourth host. With the oldest ansible-core, which makes a mapping of the key.
ansible:
  env:
    HOSTS: --count 4
    CORE: oldest
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: clouds
  test_sequence: [converge, destroy]
