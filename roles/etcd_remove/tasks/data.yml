---
- name: Delete the data
  quorum.etcd.etcd_data:
    state: absent
    wal_dir: "{{ _etcd_member.wal_dir if _etcd_member.has_wal_dir else omit }}"
    member_id: "{{ _etcd_remove_this.member_id | default(omit, true) }}"
    cluster_id: "{{ _etcd_remove_this.cluster_id | default(omit, true) }}"
    predicted: ["{{ _etcd_remove_stopped }}"]
  when: _etcd_remove_this.deletes_data

- name: Remove configuration, certificates, unit and environment
  quorum.etcd.etcd_conf:
    config_state: absent
    files: "{{ _etcd_remove_files }}"
    units: [etcd-backup.timer, etcd-drill.timer, etcd-defrag.timer]
    directories:
      - {path: /etc/etcd, state: absent}
      - {path: /var/lib/etcd-backup, state: absent}
      - {path: /var/lib/etcd-status, state: absent}
  when: _etcd_remove_this.cleans

- name: Remove snapshots of interrupted restores
  quorum.etcd.etcd_send:
    dest: "{{ _etcd_parsed_restore_dir }}/.quorum-restore-none.db"
    state: absent
  when: _etcd_remove_this.cleans

- name: Make systemd forget the unit
  quorum.etcd.etcd_service:
    kill: true
    force: true
  environment:
    # This is the last module on the host, so its executable goes, too.
    QUORUM_ETCD_UNINSTALL: 'true'
  # In check mode the unit still exists, and its stop was reported already.
  when: _etcd_remove_this.cleans and not ansible_check_mode
