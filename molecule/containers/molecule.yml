---
# Three members run in containers of containerd, with their data in volumes, and without etcd on their hosts. A recovery gives
# repaired data and the steps, which are pasted. etcdctl is the judge.
ansible:
  env:
    FLAVOUR: debian-13
    ETCD: kubeadm
  playbooks:
    converge: ../shared/journey.yml
scenario:
  name: containers
  test_sequence: [converge, destroy]
