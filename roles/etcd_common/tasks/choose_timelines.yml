---
# Reads the changes of a period into `_etcd_scanned.parts`. This is also the step with which the plan replaces damaged files.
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

- name: Read them
  ansible.builtin.import_tasks: ../../etcd_common/tasks/read_timelines.yml

- name: Put the changes in order
  quorum.etcd.etcd_plan:
    state: scanned
    scanned: "{{ _etcd_read_on_hosts.results + _etcd_read_on_controller.results }}"
    damaged: "{{ _etcd_damaged }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_scanned  # noqa: var-naming[no-role-prefix]

- name: Carry out that plan
  ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml
  vars:
    _etcd_steps: "{{ _etcd_scanned.steps }}"
  tags: [always]
