---
# On a host that was prepared for this restore. If it loses its data later, it must not bootstrap another cluster.
- name: Configure it for an existing cluster
  quorum.etcd.etcd_conf:
    config: "{{ _etcd_restore_plan.serving_config }}"
    merge: true
    group: etcd
  when: inventory_hostname in _etcd_step.hosts
