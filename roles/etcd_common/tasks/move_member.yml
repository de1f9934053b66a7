---
- name: Change the peer URL of the member
  quorum.etcd.etcd_member:
    id: "{{ _etcd_info.etcd.data.member_id }}"
  module_defaults:
    quorum.etcd.etcd_member: "{{ _etcd_member_options }}"
  when: inventory_hostname in _etcd_step.hosts
