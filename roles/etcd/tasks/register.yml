---
- name: Write the members' scrape targets
  quorum.etcd.etcd_conf:
    directories:
      - {path: "{{ _etcd_parsed_targets_dir }}", mode: '0755', preserve: true}
    files: "{{ _etcd_inventory.targets }}"
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ groups.infra if inventory_hostname == ansible_play_batch[0] else [] }}"
  delegate_to: "{{ item }}"
  # A monitoring host may be down for a while, and the members do not wait for it.
  ignore_unreachable: true
