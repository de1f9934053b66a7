---
- name: Check the data of all members before one of them starts
  quorum.etcd.etcd_service:
    state: upgraded
    version: "{{ _etcd_upgrade_this.to }}"
    check_v2_store: "{{ _etcd_upgrade_this.checks_v2_store }}"
    wait: false
  check_mode: true
  changed_when: false
  when: inventory_hostname in _etcd_step.hosts
