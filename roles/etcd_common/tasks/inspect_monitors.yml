---
- name: Inspect the monitoring hosts
  quorum.etcd.etcd_monitor:
    clusters: "{{ _etcd_inventory.monitoring.clusters }}"
    targets: "{{ _etcd_inventory.targets }}"
    targets_dir: "{{ _etcd_parsed_targets_dir }}"
    foreign_files: "{{ _etcd_foreign_files }}"
    create: false
  check_mode: true
  diff: "{{ ansible_check_mode and ansible_diff_mode }}"
  changed_when: _etcd_configuring | default(false) and _etcd_monitors.changed
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ groups.infra | default([]) if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  # A monitoring host may be down for a while. The next run finds what is due there.
  ignore_unreachable: true
  register: _etcd_monitors  # noqa: var-naming[no-role-prefix]
