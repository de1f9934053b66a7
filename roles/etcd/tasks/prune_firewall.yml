---
- name: Remove the rules for former members and ports from the firewall
  quorum.etcd.etcd_firewall:
    state: pruned
    client_port: "{{ item.client_port }}"
    peer_port: "{{ item.peer_port }}"
    peers: "{{ item.peers }}"
  loop: "{{ _etcd_plan.firewalls | selectattr('state', 'eq', 'pruned') | selectattr('host', 'eq', inventory_hostname) }}"
  loop_control:
    label: "{{ item.host }}"
