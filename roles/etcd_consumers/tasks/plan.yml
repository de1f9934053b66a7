---
# A refusal here ends the run for all hosts.
- name: Plan the updates of the consumers
  quorum.etcd.etcd_plan:
    state: consumers
    clusters: "{{ _etcd_inventory.clusters }}"
    applications: "{{ _etcd_inventory.consumers }}"
    hosts: "{{ ansible_play_hosts_all }}"
    batch: "{{ ansible_play_batch }}"
    # One that was created for the members in this run is not missing.
    missing_authorities: "{{ _etcd_inventory.missing_authorities if _etcd_authority is undefined else [] }}"
    moving: "{{ _etcd_consumers_moving }}"
    leaving: "{{ _etcd_consumers_leaving }}"
    inspected: "{{ _etcd_consumers_inspected | default(false) }}"
    read:
      observed: "{{ _etcd_consumers_observed }}"
      consumers: "{{ '_etcd_consumers_seen' if _etcd_consumers_inspected is defined else '' }}"
      waited: "{{ _etcd_consumers_awaited }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_consumers_plans
