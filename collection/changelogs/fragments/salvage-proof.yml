---
bugfixes:
  - salvage - a result is complete only if its base and the log belong together, and no other file contradicts it. A backup from before
    a restore, a start after the log was deleted or cut, and files of another cluster gave "complete" without acknowledged writes.
  - salvage - a member's database is kept if the log has another history.
  - salvage - if only a backup from before a restore is left, the whole log is applied to it. The result is partial.
  - salvage - so it is if that backup was put back as the member's database. A log that was moved aside, as to ``wal.bak``, is named,
    also by the recovery and the status.
  - salvage - a result is partial if it depends on a request that some patch releases of etcd deny, and others carry out.
  - salvage - a log that etcd has repaired after a torn write is no longer called damaged.
  - quorum-etcd, etcd_keys - a data directory is read with the writes that only its log has, also through its ``member/snap/db`` or in a
    tar. They were missing after a crash.
breaking_changes:
  - quorum-etcd, etcd_keys - a data directory whose log is damaged or elsewhere is refused, as is one with later writes in its log on a
    machine without etcd. Run the ``quorum-etcd salvage`` that the message gives, and read its snapshot. To read the database without
    its log, copy ``member/snap/db`` to a file elsewhere.
