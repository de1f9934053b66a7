---
- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_backup
    _etcd_selects: true
    _etcd_reads: "{{ _etcd_source_names if _etcd_backup_is_named else {} }}"

- name: Backups of an etcd cluster
  vars:
    _etcd_steps: "{{ _etcd_backup_plan.steps }}"
  tags: [always]
  block:
    # The drill of a static pod may take its programs from an archive.
    - name: Inspect the jobs
      ansible.builtin.import_tasks: ../../etcd_common/tasks/inspect_jobs.yml
      when: "'etcd_backup_conf' in _etcd_inventory.tags or 'etcd_drill' in _etcd_inventory.tags and _etcd_member.archive is truthy"

    - name: Plan, and refuse timers that could only fail
      quorum.etcd.etcd_plan:
        state: backup
        clusters: "{{ _etcd_inventory.clusters }}"
        tags: "{{ _etcd_inventory.tags }}"
        snapshot: "{{ _etcd_source_value }}"
        read: {observed: _etcd_jobs_observed}
      delegate_to: localhost
      connection: local
      become: false
      run_once: true
      register: _etcd_backup_plan

    - name: Carry out the plan
      ansible.builtin.import_tasks: ../../etcd_common/tasks/steps.yml

# The plan decides what the following tags select. They stand here for --list-tags.
- name: Report the backup
  ansible.builtin.debug:
    msg: "{{ _etcd_backup_taken.message }}"
  when: _etcd_backup_taken.message is defined
  tags: [etcd_backup_conf, etcd_backup_run]

- name: Show the last plan, with -vv
  ansible.builtin.debug:
    var: _etcd_backup_plan.steps
    verbosity: 2
  run_once: true
  tags: [never, etcd_drill, etcd_fetch, etcd_history, etcd_list]
