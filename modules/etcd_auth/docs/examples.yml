- name: Enable authentication, and give an application access to its own keys
  quorum.etcd.etcd_auth:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    root_password: "{{ etcd_root_password }}"
    roles:
      - name: pg-meta
        permissions:
          - { permission: readwrite, key: /pg/pg-meta/, prefix: true }
    users:
      - name: pg-meta
        password: "{{ pg_meta_etcd_password }}"
        roles: [pg-meta]
  run_once: true

- name: Change the password of root
  quorum.etcd.etcd_auth:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    root_password: "{{ new_password }}"
    previous_passwords: ["{{ etcd_root_password }}"]
  run_once: true

- name: Give the new password to the timers and etcdctl of each member
  quorum.etcd.etcd_conf:
    files:
      - path: /etc/etcd/etcd.pass
        content: "{{ new_password }}"
        group: etcd
        mode: '0640'
        sensitive: true
