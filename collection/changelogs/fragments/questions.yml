---
minor_changes:
  - quorum-etcd - ``top`` shows who writes how much, and ``grep`` finds a pattern in keys and values.
  - quorum-etcd - ``--encryption-config`` decrypts the values of Kubernetes, and ``export --format yaml`` writes a namespace for ``kubectl apply``.
  - quorum-etcd - JSON lines, the JSON of etcdctl, and another cluster are sources for ``--from``.
  - quorum-etcd - resources have all short names of kubectl, and custom ones the names of their definitions.
  - quorum-etcd - ``--help`` of a command explains its own flags, and ``--help-all`` the shared ones too.
  - quorum-etcd - a directory or a bucket with the snapshots of k3s, RKE2 or a cron job is a source for ``backups``, ``verify`` and ``--at``.
  - quorum-etcd - ``history`` goes on with backups where the cluster is compacted.
breaking_changes:
  - >-
    quorum-etcd - the YAML of ``get`` lacks the fields that ``kubectl apply`` would refuse, such as ``uid``. Add ``--as-stored`` to a script
    that reads them. ``-o json`` is unchanged.
bugfixes:
  - The time to read many keys of a running cluster no longer grows with their square.
  - Putting keys back is no longer slow when other clients write many of them.
  - A tar with a huge name no longer fills the memory.
