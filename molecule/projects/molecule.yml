---
# Runs from the layouts of users' own projects. The hosts have Python, which facts need.
ansible:
  env:
    ETCD: repository
    FLAVOUR: debian-12
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: projects
  test_sequence: [converge, destroy]
