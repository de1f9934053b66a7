---
- name: Choose the timelines that cover the period
  ansible.builtin.import_tasks: ../../etcd_common/tasks/list_snapshots.yml
  vars:
    _etcd_chooses: false
    _etcd_inquiry:
      key: "{{ _etcd_parsed_restore_key }}"
      object: "{{ _etcd_parsed_restore_object }}"
      prefix: "{{ _etcd_parsed_restore_prefix }}"
      namespace: "{{ _etcd_parsed_restore_namespace }}"
      until_revision: "{{ _etcd_undone_until | default(omit) }}"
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

- name: Choose again without the damaged files
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/scan_period.yml
    apply:
      tags: [always]
  when: _etcd_catalogue.scans is truthy and none in _etcd_scanned
