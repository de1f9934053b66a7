- name: A backup of each cluster
  quorum.etcd.etcd_backup:
    state: taken

- name: Look for the newest snapshot
  quorum.etcd.etcd_backup:
    state: listed
  register: backups
