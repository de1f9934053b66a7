---
# `_etcd_worker.host` then does what any member could do, and `_etcd_worker.reachable` has all that answer.
- name: Look for room on each host
  quorum.etcd.etcd_storage:
    state: listed
    cluster: "{{ _etcd_parsed_cluster }}"
    dirs: ["{{ _etcd_parsed_backup_dir }}"]
  # The next task chooses among the other hosts, and fails with these errors if none is left.
  ignore_unreachable: true
  ignore_errors: true
  register: _etcd_rooms  # noqa: var-naming[no-role-prefix]

- name: Choose a host that answers, and has room
  quorum.etcd.etcd_plan:
    state: worker
    clusters: "{{ _etcd_inventory.clusters }}"
    read: {indexed: _etcd_rooms}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_worker  # noqa: var-naming[no-role-prefix]
