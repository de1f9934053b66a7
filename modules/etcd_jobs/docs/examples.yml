- name: Remove all scheduled jobs from the host
  quorum.etcd.etcd_jobs:
    state: absent
