---
# The role names what follows it in `_etcd_saves_before`.
- name: Save a snapshot of each cluster
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "{{ _etcd_saves_before }}-{{ _etcd_parsed_cluster }}"
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  register: _etcd_saved  # noqa: var-naming[no-role-prefix]

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_saved.snapshot.path }}"
  when: _etcd_saved is not skipped and not ansible_check_mode
