- name: Put back what was deleted after a revision
  quorum.etcd.etcd_keys:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    prefix: /app/
    revision: 41200
  run_once: true
