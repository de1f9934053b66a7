---
- name: Disarm alarms
  quorum.etcd.etcd_maintenance:
    disarm: [CORRUPT]
  vars:
    _etcd_host: "{{ item.host }}"
  loop: "{{ _etcd_recover_all.disarm }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
