---
minor_changes:
  - etcd_status - reports disks that are nearly full, timers that are stopped or have failed, members that do not start at boot, and the
    certificates and files of applications.
  - etcd_info - returns ``space``, and with the option ``timers`` the scheduled jobs.
  - etcd_maintenance - has the options ``only_local``, ``space`` and ``config_file``.
  - etcd - moves the only member of a cluster to its host's new address, with its data.
bugfixes:
  - etcd_status - a cluster that has lost its last spare voter is critical, so ``etcd_status_strict`` fails with one of three members down.
  - All playbooks fail if the inventory is empty or cannot be read, or if ``--limit`` selects no member. A playbook with other plays that
    imports them may still be limited to other hosts.
  - Defragmentation is refused if a member's disk has no room for it. The timer of each host now defragments only that host's member; run
    ``quorum.etcd.etcd_maintain`` once to update existing timers.
  - Snapshots, their copies and drills leave 128 MB for the WAL on a disk that etcd uses. A host does not join without room for the database.
  - etcd_maintain - ``-t etcd_compact,etcd_defrag`` also defragments databases that had little unused space before the compaction.
  - etcd - disarms ``NOSPACE`` after the quota was raised, and warns of an alarm that remains.
  - etcd_status - a cluster that uses http, or runs in another unit, is no longer reported as stopped.
  - etcd_backup - installs no timers on hosts without a member, or for a cluster that is stopped or uses http.
  - etcd_restore - refuses hosts that are configured for another address, before it replaces data. The advice for new addresses works.
  - The advised ``etcdctl snapshot save`` has one endpoint, as etcdctl requires.
  - A cluster no longer counts as in use because a claim of this collection ended during the inspection, as one does soon after a restore.
