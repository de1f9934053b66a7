---
bugfixes:
  - etcd_backup - scheduled backups, drills and ``-t etcd_fetch`` work with the settings and results that release 0.1 wrote on hosts. Before,
    a run of ``quorum.etcd.etcd`` made all of them fail. If that has happened, run it again, and then ``quorum.etcd.etcd_backup``.
  - etcd_backup - a backup or drill that cannot start counts as a failed one, in the status and in the metrics.
  - etcd_backup - ``quorum-etcd etcd-backup --newest`` prints the fields of the snapshot at the top level too, as release 0.1 did.
