---
- name: Query the cluster
  quorum.etcd.etcd_info:
  module_defaults:
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
  when: inventory_hostname == _etcd_first
  register: _etcd_consumers_cluster
