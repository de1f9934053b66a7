---
# look.yml checks what is safe. Before the first member stops, only a copy of the snapshot is written. After that, etcd starts on no host
# until all hosts are done, whatever happens to them or to this run.
- name: Find the members that the inventory does not describe
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/find_members.yml
    apply:
      tags: [always]
  when: _etcd_names_only_hosts
  tags: [always]

- name: Read the inventory
  ansible.builtin.import_role:
    name: quorum.etcd.etcd_common
    tasks_from: inventory.yml
    rolespec_validate: false
    public: true
  vars:
    _etcd_role: etcd_restore
    _etcd_reads: "{{ _etcd_source_names if _etcd_source_value != '' and _etcd_restore_mode in ['etcd_restore', 'etcd_keys'] else {} }}"
  tags: [always, etcd_safeguard]

- name: Show what happened to keys
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/history.yml
    apply:
      tags: [always]
  when: _etcd_restore_mode == 'etcd_history'
  tags: [never, etcd_history]

- name: Put keys back
  ansible.builtin.include_tasks:
    file: keys.yml
    apply:
      tags: [always]
  when: _etcd_restore_mode == 'etcd_keys'
  tags: [never, etcd_keys]

- name: Obtain the snapshot
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/obtain_snapshot.yml
    apply:
      tags: [always]
  vars:
    _etcd_snapshot_purpose: restore
    _etcd_usable_on: "{{ groups.all + [''] }}"
  when: _etcd_restore_mode == 'etcd_restore' and _etcd_located.form is defined
  tags: [always, etcd_safeguard]

- name: Restore a cluster
  module_defaults:
    quorum.etcd.etcd_auth: "{{ _etcd_connection }}"
    quorum.etcd.etcd_info: "{{ _etcd_info_options }}"
    quorum.etcd.etcd_service: "{{ _etcd_repair_options }}"
  when: _etcd_restore_mode in ['etcd_restore', 'etcd_rollback']
  any_errors_fatal: true
  block:
    - name: Check what is safe
      ansible.builtin.import_tasks: look.yml
      tags: [always, etcd_safeguard]

    - name: Restore it, or put the previous data back
      module_defaults:
        quorum.etcd.etcd_data:
          data_dir: "{{ _etcd_parsed_data }}"
          wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
          state: restored
          member_id: "{{ _etcd_restore_this.former_member_id | default(omit, true) }}"
          rename_time: "{{ _etcd_restore_this.time | default(omit, true) }}"
        quorum.etcd.etcd_snapshot:
          state: restored
          path: "{{ _etcd_restore_copy }}"
          data_dir: "{{ _etcd_parsed_data }}"
          wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
          name: "{{ _etcd_member.name }}"
          initial_cluster: "{{ _etcd_restore_all.initial_cluster }}"
          initial_cluster_token: "{{ _etcd_restore_all.token }}"
          # Different on each host: if this restore replaces an interrupted one, the data that was moved then keeps its name.
          rename_time: "{{ _etcd_restore_this.time | default(omit, true) }}"
          bump_revision: "{{ _etcd_restore_all.bump }}"
          without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
          binary: "{{ _etcd_parsed_binary }}"
          restore_record: /var/lib/etcd-restore/restore.json
          owner: "{{ _etcd_restore_this.owner | default(omit, true) }}"
          group: "{{ _etcd_restore_this.owner | default(omit, true) }}"
      vars:
        # One phase at a time, because the advice after a failure depends on it.
        _etcd_steps: "{{ _etcd_restore_plan.steps | selectattr('phase', 'eq', _etcd_restore_phase) }}"
      tags: [etcd_restore, etcd_rollback]
      block:
        - name: Prepare all hosts
          ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
          vars:
            _etcd_restore_phase: preparing

        - name: Pause before the first change
          ansible.builtin.pause:
            seconds: 3
          when: _etcd_restore_all.moves and not ansible_check_mode
          tags: [etcd_pause]

        - name: Replace the data
          block:
            - name: Replace the data
              ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
              vars:
                _etcd_restore_phase: replacing
          rescue:
            - name: Report the next step
              ansible.builtin.fail:
                msg: "{{ _etcd_restore_plan.failing.replacing }}"
              run_once: true

        - name: Start the cluster
          block:
            - name: Start the cluster
              ansible.builtin.include_tasks: ../../etcd_common/tasks/steps.yml
              vars:
                _etcd_restore_phase: starting
          rescue:
            - name: Report the next step
              ansible.builtin.fail:
                msg: "{{ _etcd_restore_plan.failing.starting }}"
              run_once: true

        # In the snapshot, their users may have older passwords.
        - name: Refresh the applications that use the cluster
          ansible.builtin.include_role:
            name: quorum.etcd.etcd_consumers
            tasks_from: refresh.yml
            rolespec_validate: false
            apply:
              tags: [etcd_restore, etcd_rollback]
          vars:
            # Also after a rollback, of which no record is left.
            _etcd_consumers_restored_at: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
          when: _etcd_inventory.consumers[_etcd_parsed_cluster] is defined
