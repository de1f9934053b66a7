---
breaking_changes:
  - etcd_remove - a run without ``-l`` that would remove several clusters is refused, also with ``etcd_clean``. Select one with ``-l``, or
    add ``-l all``.
minor_changes:
  - etcd_snapshot - ``state=replayed`` saves a stopped member with the writes that only its log has.
  - etcd_remove - a cluster that is down gets its last snapshot from the members' data, if a majority has it.
  - etcd_recover - a cluster whose members all have new addresses comes back with its data in one run.
  - etcd_recover - if several hosts each have a cluster of their own, ``etcd_recover_from`` chooses the one that the others join.
bugfixes:
  - The members that a restore by etcd 3.4 leaves in the database no longer count as members.
  - etcd_remove - the last snapshot has the writes that were acknowledged between it and the stop of the members, also with ``etcd_clean``.
  - etcd_recover - a snapshot is saved before the recovery from NOSPACE compacts, if a host has room for it.
  - etcd_restore - a snapshot without keys, or whose last deletions were compacted, is restored with the right revision.
  - Data in a renamed directory is named, with the commands that put it back, before a restore or an empty cluster is advised.
  - If WAL files fill a member's disk, the status and a failed start say so. If etcd rejects its settings, that line of its log is quoted.
  - The mask that keeps a package from starting its own server is removed again, also after an interrupted run.
