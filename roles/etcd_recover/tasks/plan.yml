---
- name: Plan the repairs
  quorum.etcd.etcd_plan:
    state: recover
    clusters: "{{ _etcd_inventory.clusters }}"
    hosts: "{{ ansible_play_hosts_all }}"
    from: "{{ _etcd_parsed_recover_from }}"
    snapshot: "{{ _etcd_source_value }}"
    source_variable: "{{ _etcd_source_variable }}"
    unsupervised: "{{ _etcd_names_only_hosts and _etcd_found.unsupervised | default(false) }}"
    recovery: "{{ _etcd_recover_last | default(omit, true) }}"
    read: "{{ _etcd_recover_reads }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_recover_plan

- name: Report problems and planned repairs
  ansible.builtin.debug:
    msg: "{{ _etcd_recover_plan.report }}"
  run_once: true
  when: _etcd_recover_plan.report | length > 0
