---
# One by one. Each removal is checked again with the current state of the cluster.
- name: Remove the members from the cluster
  quorum.etcd.etcd_member:
    state: absent
    id: "{{ item.id }}"
    cluster_id: "{{ item.cluster_id }}"
    force: "{{ item.forced }}"
  module_defaults:
    quorum.etcd.etcd_member: "{{ _etcd_connection }}"
  vars:
    _etcd_host: "{{ item.delegate }}"
  loop: "{{ _etcd_leaving }}"
  loop_control:
    label: "{{ item.label }}"
  delegate_to: "{{ item.delegate }}"
  run_once: true
  any_errors_fatal: true
