- name: Let the kubelet forget what it has read before a restore
  quorum.etcd.etcd_kubernetes:
    state: kubelet_restarted
