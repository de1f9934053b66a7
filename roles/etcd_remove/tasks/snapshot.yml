---
- name: Save the cluster before it is removed
  quorum.etcd.etcd_snapshot:
    state: saved
    dir: "{{ _etcd_parsed_rm_snapshot_dir }}"
    prefix: "{{ item.cluster }}"
  vars:
    _etcd_host: "{{ item.host }}"
  loop: "{{ _etcd_remove_plan.snapshots }}"
  loop_control:
    label: "{{ item.cluster }}"
  delegate_to: "{{ item.host }}"
  run_once: true
  any_errors_fatal: true
  register: _etcd_remove_saved
  tags: [always, etcd_snapshot]
