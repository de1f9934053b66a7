---
# Clusters of other shapes than the default, each through the playbooks: host names, http, DNS names in URLs, and other sources of certificates.
ansible:
  env:
    ETCD: '3.5'
    HOSTS: --count 4
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: shapes
  test_sequence: [converge, destroy]
