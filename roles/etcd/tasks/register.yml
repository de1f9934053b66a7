---
- name: Write the members' scrape targets
  quorum.etcd.etcd_conf:
    directories:
      - {path: "{{ _etcd_parsed_targets_dir }}", mode: '0755', preserve: true}
    files: "{{ _etcd_inventory.targets }}"
    foreign_files: "{{ 'backup' if 'overwrite' in _etcd_member.forced else 'keep' }}"
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ groups.infra if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  # A monitoring host may be down for a while, and the members do not wait for it.
  ignore_unreachable: true

# Servers that role etcd_monitor has configured follow their clusters through renewals, a new CA and a move to TLS.
- name: Keep the monitoring servers connected
  module_defaults:
    quorum.etcd.etcd_monitor:
      clusters: "{{ _etcd_inventory.monitoring.clusters }}"
      targets_dir: "{{ _etcd_parsed_targets_dir }}"
      create: false
  block:
    - name: Inspect the monitoring servers
      quorum.etcd.etcd_monitor:
      check_mode: true
      diff: false
      loop: "{{ groups.infra if inventory_hostname == ansible_play_batch[0] else [] }}"
      delegate_to: "{{ item }}"
      # A monitoring host may be down for a while. The next run finds what is due there.
      ignore_unreachable: true
      register: _etcd_monitors

    - name: Update them
      ansible.builtin.include_tasks: update_monitors.yml
      when: _etcd_monitors is changed and not ansible_check_mode
