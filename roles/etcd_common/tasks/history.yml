---
- name: Choose the timelines that cover the period
  ansible.builtin.import_tasks: ../../etcd_common/tasks/list_snapshots.yml
  vars:
    _etcd_chooses: false
    _etcd_inquiry:
      prefix: "{{ _etcd_parsed_restore_prefix }}"
      namespace: "{{ _etcd_parsed_restore_namespace }}"
      since: "{{ _etcd_parsed_history_since }}"
      until: "{{ _etcd_parsed_history_until }}"
      limit: "{{ _etcd_parsed_history_limit | default(0, true) }}"
      show_values: "{{ _etcd_parsed_restore_show_values }}"
      stray: "{{ _etcd_snapshot_names.stray }}"

- name: Read each
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/scan_recording.yml
    apply:
      tags: [always]
  loop: "{{ _etcd_catalogue.scans }}"
  loop_control:
    loop_var: _etcd_chosen
    index_var: _etcd_scan_index
    label: "{{ _etcd_chosen.path }}"

- name: Put the changes in order
  quorum.etcd.etcd_plan:
    state: history
    clusters: "{{ _etcd_inventory.clusters }}"
    query: "{{ _etcd_catalogue.query }}"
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
