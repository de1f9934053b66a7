---
bugfixes:
  - etcd_recover - members whose hosts were reinstalled count towards the quorum also while the remaining member is down.
  - etcd - the single member that Debian's package starts is no longer taken for a member of an adopted cluster that has moved.
  - etcd_backup, etcd_restore - a drill and ``-t etcd_keys`` at the same time no longer delete each other's copy of the snapshot.
