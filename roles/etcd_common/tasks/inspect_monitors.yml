---
- name: Inspect the monitoring hosts
  quorum.etcd.etcd_monitor:
    dir: "{{ item.dir }}"
  module_defaults:
    quorum.etcd.etcd_monitor: "{{ _etcd_monitor_options }}"
  check_mode: true
  diff: false
  changed_when: false
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ _etcd_inventory.monitors if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    label: "{{ item.host }}"
  delegate_to: "{{ item.host }}"
  become: "{{ not item.dir }}"
  # A monitoring host may be down or broken for a while, which must not hold up the members or their status.
  ignore_unreachable: "{{ _etcd_sets_up_monitors is undefined }}"
  ignore_errors: "{{ _etcd_sets_up_monitors is undefined }}"
  any_errors_fatal: false
  register: _etcd_monitors  # noqa: var-naming[no-role-prefix]
