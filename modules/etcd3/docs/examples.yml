- name: Set a key through the member of this host
  quorum.etcd.etcd3:
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    user: root
    password: "{{ etcd_root_password }}"
    key: /shop/currency
    value: EUR
    state: present
  run_once: true
