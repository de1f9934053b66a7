---
# One real node of kubeadm is described, backed up and restored. kubectl is the judge.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
    HOSTS: --count 1
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm_node
  test_sequence: [converge, destroy]
