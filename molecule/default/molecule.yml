---
# The main job. Molecule runs the collection's playbook on three hosts: it creates a cluster, and changes nothing the second time. In
# cases.yml, that cluster is configured, grown, saved, restored and removed.
ansible:
  env:
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/target/collection
    # Other hosts may have had the same addresses.
    ANSIBLE_SSH_CONTROL_PATH_DIR: ${MOLECULE_EPHEMERAL_DIRECTORY}/cp
    HOSTS: --count 4
  playbooks:
    create: create.yml
    side_effect: ../shared/steps.yml
scenario:
  name: default
  test_sequence: [create, converge, idempotence, verify, side_effect, destroy]
