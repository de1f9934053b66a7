- name: List the snapshots on each host
  quorum.etcd.etcd_storage:
    state: listed
    dirs: [/var/backups/etcd]
  register: listed
