---
- name: Stop one member while the others serve
  hosts: etcd[1]
  gather_facts: false
  tasks:
    - name: Stop it
      quorum.etcd.etcd_service:
        state: stopped
        endpoints: [https://127.0.0.1:2379]
        ca_cert: /etc/etcd/ca.crt
        client_cert: /etc/etcd/server.crt
        client_key: /etc/etcd/server.key
        login_user: root
        login_password: Etcd.Root
