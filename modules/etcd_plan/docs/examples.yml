- name: Read the clusters of the inventory
  quorum.etcd.etcd_inventory:
    groups: {etcd: [10.10.10.10, 10.10.10.11, 10.10.10.12]}
    hosts:
      10.10.10.10: {etcd_seq: 1}
      10.10.10.11: {etcd_seq: 2}
      10.10.10.12: {etcd_seq: 3}
    play_hosts: "{{ ansible_play_hosts_all }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: inventory

- name: Find the members that run with an older configuration
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
  register: service

- name: Order the restarts, followers first and the leader last
  quorum.etcd.etcd_plan:
    state: restart
    clusters: "{{ inventory.clusters }}"
    read: {restarts: service}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
