---
major_changes:
  - etcd - members get hourly snapshots and a weekly restore drill with no variable set, existing clusters at their next run, and adopted
    ones with their takeover. On a disk that they share with etcd or the system, the snapshots are limited in bytes too, and leave the room
    that etcd needs for its quota and a defragmentation.
breaking_changes:
  - "etcd - to have no scheduled backups, as before, set ``etcd_backup_schedule: false``; for no drills, ``etcd_drill_schedule: false``.
    Backups write keys below ``/quorum.etcd/backup/``."
  - etcd_backup - older snapshots are deleted before ``etcd_backup_keep`` is reached if they take more than half of the available space of a
    file system that has etcd or ``/``, or room that etcd needs. To keep them all, move ``etcd_backup_dir`` to a disk of its own first.
  - "etcd_backup, etcd_maintain, etcd_monitor - a job or a setting that the inventory does not name stays as it is installed, as with role
    ``etcd``. To remove a job, set its variable to ``false``; to end copies, ``etcd_backup_copy_to: []``; to get a default back, write it
    into the inventory."
  - "etcd_backup - a new bucket, SSH host or network mount in ``etcd_backup_copy_to`` needs ``recipients``, ``server_side_encryption`` or
    ``plain: true``. Installed destinations go on; add ``plain: true`` to them before you set up their cluster on new hosts."
  - quorum-etcd - ``backup`` and ``record`` refuse a ``--to`` off the machine without ``--recipient``, the store's encryption or ``--plain``.
    Add one of them to your scripts and units before you upgrade.
bugfixes:
  - etcd_backup - a run without the variables of an earlier one no longer shortens the retention, ends copies, or removes the recorder.
  - etcd_backup, etcd_snapshot, quorum-etcd - retention keeps the last snapshots and the last recorded state of a cluster that has lost its
    data and kept its ID, until a person removes them. The status is critical meanwhile.
