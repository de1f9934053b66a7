---
# Encrypted backups in an object store on the fourth host: keys come back from there, and then the whole site, from a snapshot
# and from the recording. STORE is minio or garage.
ansible:
  env:
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: offsite
  test_sequence: [converge, destroy]
