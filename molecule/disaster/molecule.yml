---
# Backups, and what they are for: restores, also interrupted ones, a missing disk, damaged data and a lost quorum.
ansible:
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: disaster
  test_sequence: [converge, destroy]
