---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_status
    _etcd_reads: "{{ _etcd_snapshot_names if 'etcd_usage' in ansible_run_tags and _etcd_parsed_snapshot else {} }}"
    _etcd_compares: >-
      {{ _etcd_snapshot_names | combine({'named': _etcd_parsed_usage_since | string | expanduser})
      if 'etcd_usage' in ansible_run_tags and _etcd_parsed_usage_since else {} }}
  tags: [always]

- name: Report how the clusters are
  ansible.builtin.import_tasks: report.yml

# These only run if their tag is asked for, and not for a tag of the user's that they inherit.
- name: Collect what is needed to find the cause of a problem
  ansible.builtin.import_tasks: diagnose.yml
  when: "'etcd_diagnose' in ansible_run_tags"
  tags: [never, etcd_diagnose]

- name: Measure how fast the clusters are
  ansible.builtin.import_tasks: perf.yml
  when: "'etcd_perf' in ansible_run_tags"
  tags: [never, etcd_perf]

- name: Show what fills the databases
  ansible.builtin.import_tasks: usage.yml
  when: "'etcd_usage' in ansible_run_tags"
  tags: [never, etcd_usage]

- name: Check whether the hosts are ready for etcd
  ansible.builtin.import_tasks: ../../etcd_common/tasks/preflight.yml
  when: "'etcd_preflight' in ansible_run_tags"
  tags: [never, etcd_preflight]

- name: Show whether the hosts are ready for etcd
  ansible.builtin.debug:
    msg: "{{ _etcd_status_preflight_plan.report }}"
  run_once: true
  when: "'etcd_preflight' in ansible_run_tags"
  tags: [never, etcd_preflight]
