---
# What no run repairs on a real node of kubeadm: each step follows the advice by hand. kubectl is the judge.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
    HOSTS: --count 1
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm_by_hand
  test_sequence: [converge, destroy]
