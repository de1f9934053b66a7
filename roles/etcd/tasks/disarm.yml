---
- name: Disarm NOSPACE
  quorum.etcd.etcd_maintenance:
    disarm: [NOSPACE]
    quota: "{{ [_etcd_member.quota, 0] | max }}"
  module_defaults:
    quorum.etcd.etcd_maintenance: "{{ _etcd_connection }}"
  when: inventory_hostname in _etcd_step.hosts
