---
minor_changes:
  - >-
    The status of the playbook, of the command line and of the metrics comes from one set of checks. Each finding has a ``code``,
    ``not_checked`` names the checks that lacked their facts, and the metric ``etcd_status_finding`` has the level of each check.
  - etcd_status - ``etcd_status_json`` names a file for the results as JSON.
  - quorum-etcd - endpoints may be Unix sockets, load balancers, gRPC proxies, or only a port as in ``:2379``.
bugfixes:
  - etcd_status, quorum-etcd status - members with different data, and members that form several clusters, are critical.
  - >-
    quorum-etcd status - it reports the certificates of servers that expire soon, old backups and, on a member, full disks and
    stopped timers.
  - quorum-etcd status - the advice for a cluster that has lost its quorum needs neither a quorum nor Ansible.
  - quorum-etcd - a second ``--endpoints`` adds to the first, as for etcdctl.
  - quorum-etcd - without root, a member or a node of Kubernetes names the key that cannot be read, and can ask other clusters.
breaking_changes:
  - >-
    etcd - members run etcd's compact hash check, from etcd 3.5.10 on. The first run after this upgrade restarts them one by one.
    Run ``etcd_status`` before: members whose data differs already raise the alarm CORRUPT at their next compaction. To keep the
    configuration as it is, set ``etcd_config_extra: {experimental-compact-hash-check-enabled: null}``.
  - >-
    quorum-etcd - ``ETCDCTL_DISCOVERY_SRV``, ``ETCDCTL_AUTH_JWT_TOKEN`` and, with ``ETCDCTL_API=2``, the variables of the v2 API
    are refused, because ignoring them could reach another cluster. Unset them, and use ``--endpoints`` and ``--user``. An empty
    ``--endpoints``, ``--cacert``, ``--cert`` or ``--key`` is refused too, and so is a password both in ``--user`` and in
    ``--password``; leave it out.
