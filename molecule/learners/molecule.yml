---
# Three voters, and a member that stays a learner.
ansible:
  env:
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: learners
  test_sequence: [converge, destroy]
