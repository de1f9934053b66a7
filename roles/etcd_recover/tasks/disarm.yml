---
- name: Disarm alarms
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_inventory.hosts[item.host].endpoints }}"
    client_cert: "{{ _etcd_inventory.hosts[item.host].client.cert }}"
    client_key: "{{ _etcd_inventory.hosts[item.host].client.key }}"
    login_password: "{{ hostvars[item.host].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    disarm: [CORRUPT]
  loop: "{{ _etcd_recover_all.disarm }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
