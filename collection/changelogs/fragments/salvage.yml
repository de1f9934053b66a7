---
major_changes:
  - etcd_recover - without a sound majority, it salvages the members' databases, logs and backups, and restores the result if that is
    complete. One that is only consistent or partial needs ``etcd_force=salvage``.
minor_changes:
  - etcd_recover - for members in containers, it makes repaired data directories, and prints the steps that put them into use.
  - etcd_salvage - this new module makes a snapshot from damaged data directories.
  - etcd_restore - a warning says how many later writes the members' logs have, and how to keep them.
  - etcd_info - the options ``examine`` and ``writes_after`` report damaged data and later writes.
  - etcd_snapshot - ``state=verified`` returns ``applied_index``.
bugfixes:
  - etcd_recover - without a quorum, it no longer starts a member whose files are damaged. Such a start could erase a part of the log.
  - etcd_recover - it no longer suggests restoring the database of a damaged member, which lacks the writes in the log.
  - The CRCs of a log are checked when its member and its position are read.
