---
- name: Compact and defragment, disarm alarms and move the leader
  quorum.etcd.etcd_maintenance:
    compact: "{{ item.compact }}"
    defragment: "{{ item.defragment }}"
    unused_above: "{{ item.unused_above }}"
    space: "{{ item.space }}"
    disarm: "{{ item.disarm }}"
    leader: "{{ item.leader }}"
    quota: "{{ item.quota }}"
  vars:
    _etcd_host: "{{ item.host }}"
  loop: "{{ _etcd_maintain_plan.turns }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
