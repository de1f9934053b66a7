---
- name: Free space
  quorum.etcd.etcd_maintenance:
    compact: true
    defragment: true
    space: "{{ _etcd_recover_all.disks[item.cluster] }}"
    disarm: [NOSPACE]
    quota: "{{ _etcd_inventory.hosts[item.host].quota }}"
  vars:
    _etcd_host: "{{ item.host }}"
  loop: "{{ _etcd_recover_all.space }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
