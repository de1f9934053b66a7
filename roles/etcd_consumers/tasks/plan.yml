---
- name: Plan the updates of the consumers
  quorum.etcd.etcd_plan:
    state: consumers
    clusters: "{{ _etcd_inventory.clusters }}"
    applications: "{{ _etcd_inventory.consumers }}"
    read:
      observed: "{{ _etcd_consumers_observed }}"
      consumers: _etcd_consumers_seen
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_consumers_plans
