---
# Hosts that cannot be reached do not matter while their members serve.
- name: Inspect the host and its cluster
  quorum.etcd.etcd_info:
    read: {own: _etcd_inventory}
    cluster: true
    usage: "{{ ['etcd_compact', 'etcd_stop'] | intersect(ansible_run_tags) | length > 0 }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_maintain_observed

- name: Plan the maintenance
  quorum.etcd.etcd_plan:
    state: maintain
    clusters: "{{ _etcd_inventory.clusters }}"
    hosts: "{{ ansible_play_hosts_all }}"
    tags: "{{ ansible_run_tags }}"
    read: {observed: _etcd_maintain_observed}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  any_errors_fatal: true
  register: _etcd_maintain_plan
