- name: Have exactly these keys below a prefix
  quorum.etcd.etcd_kv:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    prefix: /shop/config/
    keys:
      currency: EUR
      limits: {cart: 50}
    exclusive: true
  run_once: true

- name: Delete all keys below a prefix
  quorum.etcd.etcd_kv:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    prefix: /shop/
    state: absent
  run_once: true
