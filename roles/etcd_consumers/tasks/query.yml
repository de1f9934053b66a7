---
- name: Query the cluster
  quorum.etcd.etcd_info:
    endpoints: "{{ _etcd_member.endpoints }}"
    binary: "{{ _etcd_parsed_binary }}"
    login_password: "{{ _etcd_parsed_root_password }}"
    timeout: "{{ _etcd_parsed_timeout }}"
  when: inventory_hostname == _etcd_first
  register: _etcd_consumers_cluster
