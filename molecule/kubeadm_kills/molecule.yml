---
# Restores of a real control plane of kubeadm are killed 10 times at random points, some with a power cut. SEED replays it.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm_kills
  test_sequence: [converge, destroy]
