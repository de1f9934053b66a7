---
# A root password that nobody has chosen: on other controllers, instead of the public one, and through restores. Git stages no secret.
ansible:
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: passwords
  test_sequence: [converge, destroy]
