---
bugfixes:
  - No playbook compacts at a revision that deletes a key and puts it again, at which etcd loses that key.
  - Putting keys back is refused if they may take a database to its quota. It used to raise ``NOSPACE``, or to pass the quota on older releases.
  - Putting keys back writes values up to the largest that a client can write, and keeps to ``max-txn-ops``. A key that is too large
    is named, and no longer blocks the others.
  - A restore is refused if the snapshot is larger than the quota, unless it was taken with the alarm ``NOSPACE``.
  - The description of a cluster, its status, backups and restores say that no snapshot holds keys of the v2 API.
  - etcd_monitor, etcd_consumers - a CA on the controller that is not that of the members is refused.
  - etcd_monitor - only scrapes and evaluations from after the last change count, and the servers are asked for the series of each member.
    Alerts fire on a VictoriaMetrics with an external label ``cluster``; run the playbook again for that.
  - The alert ``EtcdLeaderChanges`` no longer counts the restarts of a member that is down.
  - A refusal in a later round of a move to TLS, a rotation or a recovery no longer says that nothing was changed.
  - A restore no longer advises enabling authentication to an inventory that turns it off.
minor_changes:
  - The alert ``EtcdDataNotCompared`` fires when the comparison of the members' hashes keeps failing.
  - Paths on the controller, such as ``etcd_pki_dir`` and ``etcd_cert_file``, may be relative.
  - A variable in capitals, such as ``ETCD_SAFEGUARD``, causes a warning.
