---
- name: Save the data of the stopped member with the newest log
  quorum.etcd.etcd_snapshot:
    state: replayed
    dir: "{{ _etcd_parsed_rm_snapshot_dir }}"
    prefix: "{{ _etcd_parsed_cluster }}"
    data_dir: "{{ _etcd_parsed_data }}"
    wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
    binary: "{{ _etcd_parsed_binary }}"
  when: inventory_hostname in _etcd_step.hosts
  any_errors_fatal: true
  register: _etcd_remove_replayed
  tags: [always, etcd_snapshot]

- name: Report where the last snapshot is
  ansible.builtin.debug:
    msg: "cluster {{ _etcd_parsed_cluster }} is saved in {{ _etcd_remove_replayed.snapshot.path }} on {{ inventory_hostname }}"
  when: inventory_hostname in _etcd_step.hosts
  tags: [always, etcd_snapshot]
