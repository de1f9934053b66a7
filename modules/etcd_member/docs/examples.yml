- name: Add a member to the member list before it starts
  quorum.etcd.etcd_member:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: announced
    name: etcd-4
    peer_urls: [https://10.10.10.13:2380]
  run_once: true
  register: joining

- name: Promote the member after etcd was started on its host
  quorum.etcd.etcd_member:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    name: etcd-4
    peer_urls: [https://10.10.10.13:2380]
  run_once: true

- name: Remove a member, even if its host is down
  quorum.etcd.etcd_member:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: absent
    name: etcd-4
  run_once: true
