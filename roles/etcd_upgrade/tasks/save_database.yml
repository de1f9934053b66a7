---
# Of a stopped member, only the database can be saved. Role etcd_restore accepts it with etcd_force=unhashed.
- name: Check the database
  quorum.etcd.etcd_snapshot:
    state: verified
    path: "{{ _etcd_parsed_data }}/member/snap/db"
    without_hash: true
  when: inventory_hostname in _etcd_step.hosts
  register: _etcd_upgrade_database

- name: Fetch the database
  quorum.etcd.etcd_fetch:
    src: "{{ _etcd_upgrade_database.snapshot.path }}"
    # After an interruption, the next run has another version, and keeps this file.
    dest: "{{ _etcd_upgrade_backups }}/upgrade-{{ _etcd_member.name }}-{{ _etcd_upgrade_this.from }}-{{ _etcd_upgrade_database.snapshot.revision }}.db"
    size: "{{ _etcd_upgrade_database.snapshot.size }}"
    sha256: "{{ _etcd_upgrade_database.snapshot.sha256 }}"
  when: inventory_hostname in _etcd_step.hosts
