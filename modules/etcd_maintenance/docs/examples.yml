- name: Make a cluster that is out of space writable again
  quorum.etcd.etcd_maintenance:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    compact: true
    defragment: true
    disarm: [NOSPACE]
    quota: 8589934592
    timeout: 3600
  run_once: true
