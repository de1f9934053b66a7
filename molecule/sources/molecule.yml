---
# The ways on which the roles carry a source: from a member, over SSH, encrypted, and past damaged files.
ansible:
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: sources
  test_sequence: [converge, destroy]
