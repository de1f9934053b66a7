---
# Makes a plain file of `etcd_snapshot`, also in check mode. `_etcd_obtained` then has its `host`, which is empty for this machine, its
# `path`, and its `origin`. `_etcd_usable_on` has the hosts on which a plain file may stay.
- name: Choose the snapshot, unless the caller has
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_snapshot.yml
  when: _etcd_chosen is not defined

- name: Rebuild it from the recording
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/rebuild_snapshot.yml
    apply:
      tags: [always]
  when: _etcd_source.selection is defined

- name: Bring it to this machine
  when: not _etcd_stays and _etcd_source.selection is not defined
  run_once: true
  check_mode: false
  block:
    - name: Read the size of the snapshot
      quorum.etcd.etcd_storage:
        state: "{{ 'retrieved' if _etcd_source.remote is defined else 'hashed' }}"
        src: "{{ _etcd_source.path }}"
        dest: "{{ _etcd_lent }}"
        timeout: "{{ _etcd_parsed_backup_timeout }}"
      delegate_to: "{{ _etcd_source.host or inventory_hostname }}"
      when: _etcd_source.host != ''
      changed_when: false
      register: _etcd_hashed  # noqa: var-naming[no-role-prefix]

    - name: Fetch the snapshot from its host
      quorum.etcd.etcd_fetch:
        src: "{{ _etcd_lent if _etcd_source.remote is defined else _etcd_source.path }}"
        dest: "{{ lookup('quorum.etcd.etcd_scratch') }}/fetched"
        size: "{{ _etcd_hashed.size }}"
        sha256: "{{ _etcd_hashed.sha256 }}"
      delegate_to: "{{ _etcd_source.host or inventory_hostname }}"
      when: _etcd_source.host != ''
      changed_when: false

    - name: Unpack and verify the snapshot
      quorum.etcd.etcd_storage:
        state: unpacked
        src: "{{ lookup('quorum.etcd.etcd_scratch') ~ '/fetched' if _etcd_source.host else _etcd_source.path }}"
        origin: "{{ _etcd_origin }}"
        dest: "{{ lookup('quorum.etcd.etcd_scratch') }}/snapshot.db"
        copy_to: "{{ _etcd_parsed_backup_copy_to }}"
        credentials: "{{ _etcd_credentials }}"
        timeout: "{{ _etcd_parsed_backup_timeout }}"
        identity: "{{ _etcd_private_key | default(omit, true) if _etcd_source.path is search('[.]age$') else omit }}"
        max_size: "{{ _etcd_parsed_backup_max_size }}"
        without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
      delegate_to: localhost
      connection: local
      become: false
      changed_when: false
      register: _etcd_unpacked  # noqa: var-naming[no-role-prefix]

- name: Note where the snapshot is
  ansible.builtin.set_fact:
    _etcd_obtained:  # noqa: var-naming[no-role-prefix]
      host: "{{ _etcd_source.host if _etcd_stays else '' }}"
      path: "{{ _etcd_source.path if _etcd_stays else _etcd_unpacked.snapshot.path }}"
      origin: "{{ _etcd_origin }}"
  when: _etcd_source.selection is not defined
