---
- name: Save a snapshot of each cluster
  quorum.etcd.etcd_snapshot:
    dir: "{{ _etcd_parsed_backup_dir }}"
    prefix: "takeover-{{ _etcd_parsed_cluster }}"
    # A large cluster takes long to save. A member that stops answering is noticed sooner.
    timeout: "{{ [_etcd_parsed_timeout | int, 3600] | max }}"
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_adopt_saved

- name: Report where the snapshot is
  ansible.builtin.debug:
    msg: "{{ _etcd_adopt_saved.snapshot.path }}"
  when: _etcd_adopt_saved is not skipped and not ansible_check_mode
