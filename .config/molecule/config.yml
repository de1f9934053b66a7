---
# What all scenarios have in common. They run the checkout's playbooks as a person would (molecule/shared/play) against
# systemd hosts of its own (testbed/hosts), from one host of Molecule's: this machine.
#
#   ETCD     package (the default), 3.5, 3.6 or 3.7
#   FLAVOUR  debian-13 (the default) or debian-12
#   CORE     the ansible-core that runs the playbooks: main (the default), oldest or newest
#   STEPS    main (the default), or all: also the steps with `in_test_all`, and the whole audit after each
#   BED      the name of the hosts' bed, so that one scenario can run several times side by side
prerun: false
dependency:
  enabled: false
ansible:
  cfg:
    defaults:
      # It only waits for the runs that are tested. Asking a thousand times a second, as by default, takes a tenth of a processor.
      internal_poll_interval: 0.02
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/inventory.yml
  env:
    ANSIBLE_CALLBACK_RESULT_FORMAT: yaml
    # The check of idempotence and molecule/run read this output.
    ANSIBLE_STDOUT_CALLBACK: default
    HOSTS: --count 3
    # No scheduled backup or drill starts in the middle of a case.
    IDLE_TIMERS: backup drill
  playbooks:
    create: ../shared/create.yml
    destroy: ../shared/destroy.yml
scenario:
  test_sequence: [create, converge, verify, destroy]
