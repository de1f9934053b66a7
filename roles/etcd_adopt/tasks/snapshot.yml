---
- name: Save a snapshot of each cluster
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "takeover-{{ _etcd_parsed_cluster }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_adopt_saved

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_adopt_saved.snapshot.path }}"
  when: _etcd_adopt_saved is not skipped and not ansible_check_mode
