---
- name: Change the peer URL of the member
  quorum.etcd.etcd_member:
    id: "{{ _etcd_info.etcd.data.member_id }}"
  when: inventory_hostname in _etcd_step.hosts
