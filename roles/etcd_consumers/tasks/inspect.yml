---
- name: Inspect the consumers
  quorum.etcd.etcd_consumer:
    certificate: "{{ _etcd_consumers_own.certificates[item.number] | default(omit, true) }}"
    restored_at: "{{ _etcd_consumers_restored_at }}"
    etcd_version: "{{ _etcd_consumers_plan.etcd_version }}"
  module_defaults:
    quorum.etcd.etcd_consumer: "{{ _etcd_consumers_options }}"
  check_mode: true
  changed_when: false
  loop: "{{ _etcd_consumers_own.hosts if inventory_hostname == _etcd_first else [] }}"
  loop_control:
    label: "{{ item.name }} on {{ item.host }}"
  delegate_to: "{{ item.host }}"
  # The others do not wait for a host that is down, or on which something is wrong. The next run finishes this.
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  register: _etcd_consumers_seen
