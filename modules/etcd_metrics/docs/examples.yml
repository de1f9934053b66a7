- name: Stop exporting the status of the member
  quorum.etcd.etcd_metrics:
    state: absent
