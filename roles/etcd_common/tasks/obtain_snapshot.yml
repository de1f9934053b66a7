---
# Makes a plain file of the run's source, also in check mode. `_etcd_obtained.file` then has its `host`, which is empty for this machine,
# its `path`, and its `origin`. `_etcd_usable_on` has the hosts on which a plain file may stay.
- name: Choose the snapshot, unless the caller has
  ansible.builtin.import_tasks: ../../etcd_common/tasks/choose_snapshot.yml
  when: _etcd_chosen is not defined

- name: Bring it to this machine
  ansible.builtin.include_tasks:
    file: ../../etcd_common/tasks/carry_source.yml
    apply:
      tags: [always]
  when: _etcd_source.host != '' and not _etcd_stays

- name: Open the snapshot
  quorum.etcd.etcd_storage:
    state: "{{ 'located' if _etcd_stays else 'saved' }}"
    source: "{{ _etcd_source }}"
  module_defaults:
    quorum.etcd.etcd_storage: "{{ {} if _etcd_stays else _etcd_storage_options | combine(_etcd_saving) }}"
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  check_mode: false
  changed_when: false
  register: _etcd_obtained  # noqa: var-naming[no-role-prefix]

- name: Report what was reached and proved
  ansible.builtin.debug:
    msg: "{{ _etcd_obtained.rebuilt.summary }}"
  run_once: true
  when: _etcd_obtained.rebuilt is defined
