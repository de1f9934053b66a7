---
# The guards that the planner's tests cannot reach, because they are in Ansible or fire while a run acts. Then the audit itself is tested.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: package
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: guards
  test_sequence: [converge, verify, destroy]
