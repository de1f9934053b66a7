---
identity: "etcd_backup_identity={{ bed_dir }}/identity"
copies: "root@{{ addresses[2] }}:/srv/copies"

steps:
  - name: A cluster keeps encrypted copies on another host
    prepare: |
      for host in etcd-{1,2,3}; do
        on $host sh -c 'umask 077; cat >/root/.ssh/id_ed25519; echo StrictHostKeyChecking accept-new >/root/.ssh/config' <{{ bed_dir }}/key
      done
      age-keygen -o {{ bed_dir }}/identity
      setting etcd_backup_copy_to "[{path: '{{ copies }}', recipients: [$(age-keygen -y {{ bed_dir }}/identity)]}]"
    set: {etcd_recording: true, etcd_backup_schedule: 2199-01-01 UTC}
    proves: "{{ shared }}/play {{ bed }} etcd-backup.yml"
    unaudited: &unchanged the later steps read what it has written

  - name: A drill restores the snapshot and the recording from there
    playbook: etcd-backup.yml
    args: [-t, etcd_drill, -e, etcd_snapshot=latest, -e, "{{ identity }}"]
    says: ["{{ copies }}/etcd-", the restored data matches]
    proves: all sh -c '! ls -A /var/backups/etcd | grep quorum-restore'
    unaudited: *unchanged

  - name: A packed file on a member is compared with the latest backup
    prepare: |
      etcdctl etcd-1 put /app/one 1; etcdctl etcd-1 put /app/two 2
      own etcd-2 snapshot save /root/now.db; on etcd-2 gzip /root/now.db
    playbook: etcd-status.yml
    args: [-t, etcd_usage, -e, "etcd_snapshot={{ addresses[1] }}:/root/now.db.gz", -e, etcd_usage_since=latest]
    says: ["{{ addresses[1] }}:/root/now.db.gz", growth since, /var/backups/etcd/etcd-]
    unaudited: *unchanged

  - name: The history comes from the encrypted copy if the files of all members are damaged
    prepare: |
      is_copied() { on etcd-3 ls /srv/copies/recording | grep -- "-$1-"; }
      await is_copied "$(etcdctl etcd-1 del /app/two -w json | jq .header.revision)"
      all systemctl restart etcd-recorder
      await all sh -c 'ls /var/backups/etcd/recording/*.seg.zst'
      all systemctl stop etcd-recorder
      all sh -c 'cd /var/backups/etcd/recording; rm -f -- *.open; for file in *.seg*; do echo rotten >"$file"; done'
    playbook: etcd-restore.yml
    args: [-t, etcd_history, -e, etcd_restore_prefix=/app/, -e, "{{ identity }}"]
    says: [those files count as missing, "{{ copies }}", /app/two]
    proves: all sh -c '! ls -A /var/backups/etcd | grep quorum-restore'
    unaudited: *unchanged
