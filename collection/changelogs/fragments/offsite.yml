---
major_changes:
  - Backups go to S3 and compatible stores. Each destination can have zstd, age, and retention in tiers.
  - "``quorum.etcd.etcd_restore -t etcd_keys`` puts the keys with a prefix back into a running cluster, from a snapshot or a revision."
minor_changes:
  - "``etcd_snapshot`` may be ``latest``, a time, an ``s3://`` address, or a file in gzip, zstd or age. It also applies to ``-t etcd_fetch``
    and ``-t etcd_drill``."
  - role etcd_backup - ``-t etcd_list`` shows all snapshots. The status and the metrics cover each destination.
  - role etcd_backup - a destination that fails no longer keeps the snapshot from those after it.
  - etcd_snapshot - the states ``listed`` and ``compared`` read the keys of files.
