---
# One by one. Each removal is checked again with the current state of the cluster.
- name: Remove the members from the cluster
  quorum.etcd.etcd_member:
    state: absent
    id: "{{ item.id }}"
    cluster_id: "{{ item.cluster_id }}"
    force: "{{ item.forced }}"
    endpoints: "{{ _etcd_inventory.hosts[item.delegate].endpoints }}"
    client_cert: "{{ _etcd_inventory.hosts[item.delegate].client.cert }}"
    client_key: "{{ _etcd_inventory.hosts[item.delegate].client.key }}"
    login_password: "{{ hostvars[item.delegate].etcd_root_password | default(_etcd_parsed_root_password, true) }}"
  loop: "{{ _etcd_leaving }}"
  loop_control:
    label: "{{ item.label }}"
  delegate_to: "{{ item.delegate }}"
  run_once: true
  any_errors_fatal: true
