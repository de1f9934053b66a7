---
- name: Check the request
  quorum.etcd.etcd_plan:
    state: keys
    clusters: "{{ _etcd_inventory.clusters }}"
    key: "{{ _etcd_parsed_restore_key }}"
    object: "{{ _etcd_parsed_restore_object | default(omit, true) }}"
    until_revision: "{{ _etcd_parsed_restore_until | default(omit, true) }}"
    key_prefix: "{{ _etcd_parsed_restore_prefix }}"
    namespace: "{{ _etcd_parsed_restore_namespace }}"
    snapshot: "{{ _etcd_parsed_snapshot }}"
    file: "{{ _etcd_inventory.file | default(omit, true) }}"
    revision: "{{ _etcd_parsed_restore_revision | default(omit, true) }}"
    replaces: "{{ _etcd_parsed_restore_overwrite | bool or _etcd_parsed_restore_delete | bool }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_request

- name: Choose a host
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_worker.yml

- name: Put keys back
  module_defaults:
    quorum.etcd.etcd_keys:
      endpoints: "{{ _etcd_member.endpoints }}"
      ca_cert: "{{ _etcd_member.ca_cert }}"
      client_cert: "{{ _etcd_member.client_cert }}"
      client_key: "{{ _etcd_member.client_key }}"
      login_user: root
      login_password: "{{ _etcd_parsed_root_password }}"
      timeout: "{{ _etcd_parsed_timeout }}"
      key: "{{ _etcd_parsed_restore_key }}"
      object: "{{ _etcd_parsed_restore_object | default(omit, true) }}"
      until_revision: "{{ _etcd_parsed_restore_until | default(omit, true) }}"
      prefix: "{{ _etcd_parsed_restore_prefix }}"
      namespace: "{{ _etcd_parsed_restore_namespace | default(omit, true) }}"
      same_history: "{{ _etcd_restore_request.same_history }}"
      quota: "{{ [_etcd_member.quota, 0] | max }}"
      overwrite: "{{ _etcd_parsed_restore_overwrite }}"
      delete: "{{ _etcd_parsed_restore_delete }}"
      show_values: "{{ _etcd_parsed_restore_show_values }}"
      without_hash: "{{ 'unhashed' in _etcd_member.forced }}"
  vars:
    _etcd_restore_own: "{{ hostvars[_etcd_worker.host]._etcd_restore_asked }}"
    _etcd_restore_needs_file: "{{ _etcd_restore_own is skipped or _etcd_restore_own.unavailable is defined }}"
    _etcd_restore_until_file: "{{ _etcd_run_file }}.until.db"
  block:
    - name: Compare the keys with the revision in the cluster, and write those that are missing
      quorum.etcd.etcd_keys:
        revision: "{{ _etcd_parsed_restore_revision }}"
      when: _etcd_parsed_restore_revision is truthy and _etcd_parsed_restore_timeline is falsy and inventory_hostname == _etcd_worker.host
      register: _etcd_restore_asked
      # The recording may have it.
      failed_when: _etcd_restore_asked is failed and _etcd_restore_asked.unavailable is not defined

    - name: Bring the snapshot to a member
      ansible.builtin.include_tasks:
        file: ../../etcd_common/tasks/lend_snapshot.yml
        apply:
          tags: [always]
      vars:
        _etcd_snapshot_purpose: compare
        _etcd_unavailable: "{{ _etcd_restore_own.msg if _etcd_restore_own.unavailable is defined else '' }}"
      when: _etcd_restore_needs_file

    - name: Bring the state at etcd_restore_until there too
      ansible.builtin.include_tasks:
        file: lend_until.yml
        apply:
          tags: [always]
      when: _etcd_restore_needs_file and _etcd_parsed_restore_until is truthy

    - name: Compare the keys, and write those that are missing
      quorum.etcd.etcd_keys:
        path: "{{ _etcd_borrowed.path }}"
        origin: "{{ _etcd_obtained.file.origin }}"
        until_path: "{{ _etcd_restore_until_file if _etcd_parsed_restore_until else omit }}"
        recorded: "{{ _etcd_scanned.parts if _etcd_parsed_restore_until else omit }}"
      when: _etcd_restore_needs_file and inventory_hostname == _etcd_borrowed.host
      register: _etcd_restore_put

    - name: Show the difference
      ansible.builtin.debug:
        msg: "{{ _etcd_restore_put.report | default(_etcd_restore_own.report) }}"
      when: _etcd_restore_put is not skipped or _etcd_restore_asked.report is defined
  always:
    - name: Remove the copy of the snapshot
      quorum.etcd.etcd_send:
        dest: "{{ _etcd_restore_lent }}"
        state: absent
      loop: "{{ [_etcd_lent] + ([_etcd_restore_until_file] if _etcd_parsed_restore_until else []) }}"
      loop_control:
        loop_var: _etcd_restore_lent
      check_mode: false
      changed_when: false
      when: _etcd_obtained is defined and inventory_hostname == _etcd_borrowed.host
