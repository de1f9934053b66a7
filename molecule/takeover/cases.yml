---
steps:
  - name: With only the new executable and unit, the old timers still work
    prepare: etcdctl etcd-1 put /app/old written; all systemctl show --property InvocationID etcd >{{ bed_dir }}/started
    args: [-t, etcd_conf]
    unaudited: the members still run with the old unit
    proves: |
      all systemctl start etcd-backup etcd-drill
      all grep -q '^etcd_backup_last_run_success.* 1$' /var/lib/metrics/etcd_backup.prom
      all grep -q '^etcd_drill_last_run_success.* 1$' /var/lib/metrics/etcd_drill.prom

  - name: Snapshots are found with the old settings
    playbook: etcd-backup.yml
    args: [-t, "etcd_drill,etcd_fetch"]
    says: [and the restored data matches the snapshot]
    unaudited: the members still run with the old unit

  - name: One run takes the cluster over, while a client writes
    writer: [etcd-1]
    # Each member restarts, because no earlier release has turned on etcd's compact hash check.
    proves: |
      test "$(etcdctl etcd-2 get --print-value-only /app/old)" = written
      before=$(<{{ bed_dir }}/started)
      for invocation in $before; do never_prints $invocation all systemctl show --property InvocationID etcd; done

  - name: The backups get today's units
    playbook: etcd-backup.yml

  - name: A backup whose program does not start is a failed one
    prepare: |
      on etcd-2 mv /usr/local/bin/quorum-etcd /root
      if on etcd-2 systemctl start etcd-backup; then exit 1; fi
      on etcd-2 mv /root/quorum-etcd /usr/local/bin
      on etcd-2 grep -q '^etcd_backup_last_run_success.* 0$' /var/lib/metrics/etcd_backup.prom
    playbook: etcd-status.yml
    says: [journalctl -u etcd-backup]

  - name: The release's first snapshot is restored
    # It has none of the writes that the audit has made since.
    prepare: rm {{ bed_dir }}/etcd.ledger
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/first.db", --skip-tags, etcd_pause]
    proves: prints_nothing etcdctl etcd-2 get /app/old
