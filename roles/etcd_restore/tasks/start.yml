---
- name: Let etcd start again
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_directories }}"
    files: "{{ _etcd_restore_this.files.start }}"
    foreign_files: "{{ _etcd_foreign_files }}"

# A member that reports a wrong password does serve.
- name: Start the members and wait until they serve
  quorum.etcd.etcd_service:
    state: started
    predicted: ["{{ _etcd_restore_stopped }}"]
  when: "'start' in _etcd_restore_steps"
  register: _etcd_restore_started
  failed_when: _etcd_restore_started.failed | default(false) and _etcd_restore_started.error.kind | default('') != 'auth'

- name: Set the inventory's root password
  ansible.builtin.include_tasks:
    file: password.yml
    apply:
      tags: [etcd_restore, etcd_rollback]
  when: _etcd_parsed_root_password_previous != '' and not ansible_check_mode

- name: Inspect the restored cluster
  quorum.etcd.etcd_info:
    binary: "{{ _etcd_parsed_binary }}"
    hash: "{{ _etcd_restore_this.hash }}"
    contents_at: "{{ _etcd_restore_this.contents_at | default(omit, true) }}"
  register: _etcd_restore_seen
  when: not ansible_check_mode

- name: Check that it has reached the requested state
  quorum.etcd.etcd_plan:
    state: restored
    clusters: "{{ _etcd_inventory.clusters }}"
    restore: "{{ _etcd_restore_all }}"
    read: {observed: _etcd_restore_seen, returned: _etcd_restore_returned, emptied: _etcd_restore_emptied}
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: _etcd_restore_proof
  when: not ansible_check_mode

- name: Record that the restore is complete
  quorum.etcd.etcd_conf:
    directories: "{{ _etcd_restore_directories }}"
    files: "{{ _etcd_restore_this.files.end }}"
  when: "'record' in _etcd_restore_steps"

- name: Remove the copy of the snapshot
  quorum.etcd.etcd_send:
    dest: "{{ _etcd_restore_copy }}"
    state: absent

- name: Report the result
  ansible.builtin.debug:
    msg: "{{ _etcd_restore_proof.proof.message }}"
  run_once: true
  when: not ansible_check_mode
