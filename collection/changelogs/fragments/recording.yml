---
minor_changes:
  - >-
    point-in-time recovery - ``etcd_recording: true`` records every change for ``etcd_recording_keep``, on the members and in each
    destination of ``etcd_backup_copy_to``. Lag and gaps are findings, metrics and alerts.
  - >-
    point-in-time recovery - ``etcd_restore_time`` and ``etcd_restore_revision`` choose a recorded state for a restore, a recovery,
    ``-t etcd_keys``, ``-t etcd_fetch`` and ``-t etcd_drill``. ``etcd_snapshot=latest`` includes the recording, except where it is
    compared with the running cluster.
  - >-
    point-in-time recovery - ``-t etcd_history`` shows what happened to keys, or the largest deletions with the commands that undo them.
    ``-t etcd_list`` shows what can be restored, and the gaps.
