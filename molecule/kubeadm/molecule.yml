---
# A real control plane of kubeadm with a worker is backed up, monitored, restored and rolled back. RECORD=yes rewrites its recordings.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: kubeadm
  test_sequence: [converge, destroy]
