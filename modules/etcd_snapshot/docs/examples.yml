- name: Save a snapshot, and keep those of the last two weeks
  quorum.etcd.etcd_snapshot:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    dir: /var/backups/etcd
    cluster_name: main
    keep: 3
    keep_days: 14
    timeout: 600
  run_once: true
  register: saved

- name: Verify the snapshot
  quorum.etcd.etcd_snapshot:
    state: verified
    path: "{{ saved.snapshot.path }}"
  run_once: true

- name: Restore it as the data of one member of a new cluster; all its members need the same file
  quorum.etcd.etcd_snapshot:
    state: restored
    path: "{{ saved.snapshot.path }}"
    data_dir: /data/etcd-restored
    name: etcd-1
    initial_cluster: etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-3=https://10.10.10.12:2380
    initial_cluster_token: main-restored-20260103
    owner: etcd
    group: etcd
  run_once: true
