---
- name: List the snapshots on each host
  quorum.etcd.etcd_backup:
    state: listed
  register: _etcd_backup_listed
  # The newest snapshot may be on another host. Hosts that fail are reported with it.
  failed_when: false
  ignore_unreachable: true

- name: Choose the newest snapshot of each cluster
  quorum.etcd.etcd_plan:
    state: fetch
    clusters: "{{ _etcd_inventory.clusters }}"
    cluster_id: "{{ _etcd_parsed_snapshot_cluster_id }}"
    tags: "{{ _etcd_inventory.tags }}"
    read: {listed: _etcd_backup_listed}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_backup_plan

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
