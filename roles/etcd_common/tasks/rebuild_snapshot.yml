---
# The part of obtain_snapshot.yml for a recording. `_etcd_obtained` also gets a `name` for the file, and its `recipe`.
- name: Fetch the recording, unless it is in a bucket
  ansible.builtin.import_tasks: ../../etcd_common/tasks/fetch_recording.yml

- name: Rebuild and verify the snapshot
  quorum.etcd.etcd_storage:
    state: rebuilt
    cluster: "{{ _etcd_parsed_cluster }}"
    selection: "{{ _etcd_source.selection }}"
    origin: "{{ _etcd_source.host }}"
    timeout: "{{ _etcd_parsed_backup_timeout }}"
    src: "{{ _etcd_gathered_here if _etcd_source.host else omit }}"
    copy_to: "{{ _etcd_parsed_backup_copy_to }}"
    credentials: "{{ _etcd_credentials }}"
    identity: "{{ _etcd_private_key | default(omit, true) if _etcd_source.selection.encrypted else omit }}"
    dest: "{{ lookup('quorum.etcd.etcd_scratch') }}/snapshot.db"
    max_size: "{{ _etcd_parsed_backup_max_size }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  check_mode: false
  changed_when: false
  register: _etcd_rebuilt  # noqa: var-naming[no-role-prefix]

- name: Report what was reached and proved
  ansible.builtin.debug:
    msg: "{{ _etcd_rebuilt.rebuilt.summary }}"
  run_once: true

- name: Note where the rebuilt snapshot is
  ansible.builtin.set_fact:
    _etcd_obtained:  # noqa: var-naming[no-role-prefix]
      host: ""
      path: "{{ lookup('quorum.etcd.etcd_scratch') }}/snapshot.db"
      origin: "{{ _etcd_origin }}"
      name: "{{ _etcd_rebuilt.name }}"
      recipe: "{{ _etcd_rebuilt.recipe }}"
