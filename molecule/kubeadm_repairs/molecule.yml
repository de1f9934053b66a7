---
# A real control plane of kubeadm loses data, a node, its majority and its space. RECORD=yes rewrites its recordings.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm_repairs
  test_sequence: [converge, destroy]
