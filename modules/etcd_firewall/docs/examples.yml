- name: Let clients and two other members in
  quorum.etcd.etcd_firewall:
    address: 10.10.10.10
    peers: [10.10.10.11, 10.10.10.12]
