---
# A loop on one host, because members that are not in the run have to let a new one in too.
- name: Open the ports of the members in their firewalls
  quorum.etcd.etcd_firewall:
    address: "{{ item.address }}"
    client_port: "{{ item.client_port }}"
    peer_port: "{{ item.peer_port }}"
    peers: "{{ item.peers }}"
  loop: "{{ _etcd_plan.firewalls | selectattr('state', 'eq', 'present') if inventory_hostname == _etcd_step.hosts[0] else [] }}"
  loop_control:
    label: "{{ item.host }}"
  delegate_to: "{{ item.host }}"
  any_errors_fatal: true
