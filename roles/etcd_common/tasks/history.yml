---
- name: Read the changes of the period
  ansible.builtin.import_tasks: ../../etcd_common/tasks/scan_period.yml

- name: Put the changes in order
  quorum.etcd.etcd_plan:
    state: history
    clusters: "{{ _etcd_inventory.clusters }}"
    query: "{{ _etcd_catalogue.query }}"
    renamed: "{{ _etcd_catalogue.renamed }}"
    scanned: "{{ _etcd_scanned if _etcd_catalogue.scans else [] }}"
    cluster_id: "{{ _etcd_parsed_snapshot_cluster_id }}"
    timeline: "{{ _etcd_parsed_restore_timeline }}"
    identity_file: "{{ etcd_backup_identity if _etcd_catalogue.scans | selectattr('selection.encrypted') | list else '' }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_history  # noqa: var-naming[no-role-prefix]

- name: Show the history
  ansible.builtin.debug:
    msg: "{{ _etcd_history.table }}"
  run_once: true

- name: Let a later restore check the files itself  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    _etcd_damaged: []
  run_once: true
