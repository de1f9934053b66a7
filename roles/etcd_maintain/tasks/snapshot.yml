---
- name: Save a snapshot before the cluster stops
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "stop-{{ _etcd_parsed_cluster }}"
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  register: _etcd_maintain_saved

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_maintain_saved.snapshot.path }}"
  when: _etcd_maintain_saved is not skipped and not ansible_check_mode
