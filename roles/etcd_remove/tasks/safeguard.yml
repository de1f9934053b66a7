---
# A host can be removed even if it is down, or nothing can be started on it.
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    usage: "{{ _etcd_parsed_cluster in _etcd_inventory.removal.ends and etcd_rm_members is not defined }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_remove_seen

- name: Query the cluster from the remaining members
  ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_others.yml
  vars:
    _etcd_ask: "{{ _etcd_inventory.removal.ask }}"

# It also reports what stays on unreachable hosts, and which data is kept.
- name: Refuse what is unsafe
  quorum.etcd.etcd_plan:
    state: remove
    clusters: "{{ _etcd_inventory.clusters }}"
    hosts: "{{ ansible_play_hosts_all }}"
    members: "{{ etcd_rm_members | default(omit) }}"
    steps: "{{ _etcd_inventory.steps }}"
    all: "{{ _etcd_removes_all | default(false) }}"
    without_limit: "{{ ansible_limit is not defined }}"
    monitors: "{{ groups.infra | default([]) }}"
    targets: "{{ _etcd_inventory.targets }}"
    read: {observed: _etcd_remove_seen, outside: _etcd_asked}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_remove_plan
