---
# Molecule runs the collection's playbook on three hosts: it creates a cluster, changes nothing the second time, and passes the audit after
# a power cut.
ansible:
  env:
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/target/collection
    # Other hosts may have had the same addresses.
    ANSIBLE_SSH_CONTROL_PATH_DIR: ${MOLECULE_EPHEMERAL_DIRECTORY}/cp
scenario:
  name: default
  test_sequence: [create, prepare, converge, idempotence, side_effect, verify, destroy]
