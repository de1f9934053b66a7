---
bugfixes:
  - etcd_recover - no longer replaces the only member that has acknowledged writes, after the others got older databases, or went
    on without it after a restore by hand or force-new-cluster. You choose whose data stays.
  - etcd_recover - salvages a single member whose database is ahead of its log. It waited for that member, and offered to replace it.
  - etcd, etcd_recover - the steps after a lost CA also work if hosts have lost their data too.
  - etcd_restore - promises no rollback if most hosts have no data, and a refused rollback names the data that is left.
  - etcd_recover - finds a renamed data directory also if its database is damaged, or beside data that was restored by hand.
  - etcd_recover - no longer takes an old copy of the database for the data of another installer's member that was restarted or restored since.
  - etcd_adopt, etcd_recover - name the cause of a crash loop of another installer's unit also while its next start is under way.
  - etcd_recover - with ``etcd_force=salvage`` and a snapshot, it salvages stopped members, and no longer starts them first.
  - quorum-etcd - the printed steps of a restore have a line for each member, also for one whose name etcd has not saved.
  - etcd_recover - makes room in a full database whose alarm was disarmed by hand. It reported no problems.
  - etcd_recover - uses the certificate of another installer's member also if its CA is ``/etc/etcd/ca.crt``.
  - etcd_recover - finds a database that was moved aside by itself, and starts no log with the database of an empty start. etcd skipped
    the first writes of that log.
