---
# Only the values that follow from the inventory. The other values in their files are kept.
- name: Write the new members to the files of members not in this run
  quorum.etcd.etcd_conf:
  module_defaults:
    quorum.etcd.etcd_conf: "{{ _etcd_plan.configurations[item.host] }}"
  # A loop on one host, because with run_once an unreachable host would end the run for all.
  loop: "{{ _etcd_plan.other_members if inventory_hostname == ansible_play_batch[0] else [] }}"
  loop_control:
    label: "{{ item.host }}"
  delegate_to: "{{ item.host }}"
  # The member has joined, even if some hosts cannot be reached over SSH. A later run writes their files.
  ignore_unreachable: true
