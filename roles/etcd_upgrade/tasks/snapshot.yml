---
- name: Save a snapshot of each cluster
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "upgrade-{{ _etcd_parsed_cluster }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_upgrade_saved

- name: Fetch the snapshot
  quorum.etcd.etcd_fetch:
    src: "{{ _etcd_upgrade_saved.snapshot.path }}"
    dest: &fetched "{{ _etcd_upgrade_backups }}/{{ _etcd_upgrade_saved.snapshot.path | basename }}"
    size: "{{ _etcd_upgrade_saved.snapshot.size }}"
    sha256: "{{ _etcd_upgrade_saved.snapshot.sha256 }}"
  when: _etcd_upgrade_saved is not skipped and not ansible_check_mode

- name: Report where the snapshot is on the controller
  ansible.builtin.debug:
    msg: *fetched
  when: _etcd_upgrade_saved is not skipped and not ansible_check_mode
