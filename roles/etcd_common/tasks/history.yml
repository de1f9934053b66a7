---
- name: Read the changes of the period
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_timelines.yml

- name: Make a table of them
  quorum.etcd.etcd_plan:
    state: history
    clusters: "{{ _etcd_inventory.clusters }}"
    query: "{{ _etcd_catalogue.query }}"
    renamed: "{{ _etcd_catalogue.renamed }}"
    scanned: "{{ _etcd_scanned.parts }}"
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
