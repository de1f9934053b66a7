---
minor_changes:
  - "``etcd_snapshot_cluster_id`` chooses among the snapshots of several clusters with one name."
  - role etcd_backup - ``-t etcd_drill`` with ``latest`` or a time also restores a copy from each destination. The status says when that last
    passed.
  - role etcd_backup - snapshots of a restored cluster have the earlier cluster IDs in their names, as in
    ``etcd-CLUSTER-ID-from-ID-TIME-REVISION.db``. Backups write the key ``/quorum.etcd/backup/history``.
bugfixes:
  - "``latest`` and times no longer choose a snapshot of another site, or of a cluster that was recreated empty. If several fit, the run lists
    them."
  - role etcd_restore - ``-t etcd_keys`` refuses a snapshot of another cluster, unless ``etcd_force`` has ``other_cluster``.
  - Retention, drills and fetches order snapshots by revision, so that a wrong clock no longer displaces the newest ones.
  - "``etcd_snapshot`` no longer takes a time without colons, or one that Ansible has split at a space, for the end of that day."
  - After a rollback, drills and fetches take a snapshot of the cluster that runs, and no longer one of the restored cluster.
  - role etcd_backup - ``etcd_backup_dir`` is refused as a destination. Its copy was the snapshot itself, and its retention deleted others.
  - role etcd_backup - an inventory with other names than those of the running members is refused. It had ended all their backups.
  - role etcd_backup - a run warns of each destination that gets no more copies, because the inventory no longer has it.
  - role etcd_backup - a lower ``etcd_backup_keep`` frees a full ``etcd_backup_dir``, and a destination that is a directory. Old snapshots were
    only deleted after a new one.
  - The list of snapshots, and the refusals of ``latest`` and times, name the backups that a cluster has under an earlier name.
  - role etcd_status - a drill with ``etcd_snapshot`` counts as the last restore drill.
