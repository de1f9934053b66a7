---
- name: Compact and defragment, disarm alarms and move the leader
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_inventory.hosts[item.host].endpoints }}"
    ca_cert: "{{ _etcd_inventory.hosts[item.host].ca_cert }}"
    client_cert: "{{ _etcd_inventory.hosts[item.host].client_cert }}"
    client_key: "{{ _etcd_inventory.hosts[item.host].client_key }}"
    login_password: "{{ hostvars[item.host].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    compact: "{{ item.compact }}"
    defragment: "{{ item.defragment }}"
    unused_above: "{{ item.unused_above }}"
    space: "{{ item.space }}"
    disarm: "{{ item.disarm }}"
    leader: "{{ item.leader }}"
    quota: "{{ item.quota }}"
  loop: "{{ _etcd_maintain_plan.turns }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
