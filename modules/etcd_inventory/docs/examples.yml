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
