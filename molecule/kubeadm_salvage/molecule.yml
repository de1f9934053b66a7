---
# One real node of kubeadm, without a backup, loses power in three ways after which its etcd does not start. kubectl is the judge.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
    HOSTS: --count 1
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm_salvage
  test_sequence: [converge, destroy]
