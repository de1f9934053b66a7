---
bugfixes:
  - >-
    More changes outlast a power cut right after the run: installed packages, the user etcd, repaired owners and modes, new directories,
    deleted files, the steps of a takeover, and the configuration of Prometheus.
  - >-
    A restore, or the installation of an archive, is refused with the rule that helps if fapolicyd denies the programs in /opt/etcd. That
    rule also works with the restrictive sample policy.
