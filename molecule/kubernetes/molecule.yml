---
# A real kube-apiserver, set up as in docs/guides/clients.md, stores objects, compacts, and is restored.
ansible:
  env:
    HOSTS: --count 1
scenario:
  name: kubernetes
  test_sequence: [create, converge, destroy]
