- name: Find out whether the host needs a reboot
  quorum.etcd.etcd_reboot:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    host: "{{ inventory_hostname }}"
  register: inspected
