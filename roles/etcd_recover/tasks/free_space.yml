---
- name: Free space
  quorum.etcd.etcd_maintenance:
    endpoints: "{{ _etcd_inventory.hosts[item.host].endpoints }}"
    client_cert: "{{ _etcd_inventory.hosts[item.host].client.cert }}"
    client_key: "{{ _etcd_inventory.hosts[item.host].client.key }}"
    login_password: "{{ hostvars[item.host].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
    compact: true
    defragment: true
    space: "{{ _etcd_recover_all.disks[item.cluster] }}"
    disarm: [NOSPACE]
    quota: "{{ _etcd_inventory.hosts[item.host].quota }}"
  loop: "{{ _etcd_recover_all.space }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
