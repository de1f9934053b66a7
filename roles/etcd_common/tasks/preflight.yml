---
# Hosts that cannot be reached are part of the result. All others have to run at the same time, because they connect to each other.
- name: Measure the host
  quorum.etcd.etcd_preflight:
    paths: ["{{ _etcd_member.data_dir }}", "{{ _etcd_member.wal_dir }}"]
    listen: "{{ _etcd_member.listeners }}"
    peers: "{{ _etcd_member.probe[2:] }}"
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_status_preflight  # noqa: var-naming[no-role-prefix]

- name: Compare the hosts with what etcd needs
  quorum.etcd.etcd_plan:
    state: preflight
    clusters: "{{ _etcd_inventory.clusters }}"
    preflight: "{{ _etcd_preflight_reaction | default('skip') }}"
    read: {observed: _etcd_status_preflight}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_status_preflight_plan  # noqa: var-naming[no-role-prefix]
