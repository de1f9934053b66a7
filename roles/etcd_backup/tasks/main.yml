---
# Each step has its own file and tag.
- name: Backups of an etcd cluster
  block:
    - name: Read the inventory
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_common
        tasks_from: inventory.yml
        rolespec_validate: false
        public: true
      vars:
        _etcd_role: etcd_backup
        _etcd_reads: "{{ _etcd_snapshot_names if _etcd_backup_is_named else {} }}"
      tags: [always]

    - name: Install the backup program and its timers
      ansible.builtin.import_tasks: conf.yml
      tags: [etcd_backup_conf]

    - name: Take a backup
      ansible.builtin.import_tasks: run.yml
      when: _etcd_member.jobs.desired[0].presence == 'present'
      tags: [etcd_backup_run]

    - name: List the snapshots
      ansible.builtin.import_tasks: list.yml
      tags: [never, etcd_list]

    - name: Fetch or test the snapshot that etcd_snapshot names
      ansible.builtin.include_tasks:
        file: "{{ _etcd_backup_step }}_named.yml"
        apply:
          tags: [always]
      loop: "{{ ['etcd_fetch', 'etcd_drill'] | select('in', ansible_run_tags) | map('replace', 'etcd_', '') if _etcd_backup_is_named else [] }}"
      loop_control:
        loop_var: _etcd_backup_step
      tags: [never, etcd_fetch, etcd_drill]

    - name: Use the newest backup on the members
      when: not _etcd_backup_is_named
      block:
        - name: Find the newest backup
          ansible.builtin.import_tasks: newest.yml
          tags: [never, etcd_fetch, etcd_drill]

        - name: Fetch the newest backup
          ansible.builtin.import_tasks: fetch.yml
          tags: [never, etcd_fetch]

        - name: Run a restore drill
          ansible.builtin.import_tasks: drill.yml
          tags: [never, etcd_drill]

        # Last, so that a cluster without a backup does not stop the others.
        - name: Report clusters without a backup
          ansible.builtin.fail:
            msg: "{{ _etcd_backup_plan.fetch.missing | join('; ') }}"
          run_once: true
          when: _etcd_backup_plan.fetch.missing | length > 0
          tags: [never, etcd_fetch, etcd_drill]
