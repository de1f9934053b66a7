---
major_changes:
  - The playbook ``quorum.etcd.etcd_monitor`` sets up Prometheus or VictoriaMetrics in one run, with a certificate, targets, scrape jobs,
    rules and a dashboard for Grafana. A timer on each member exports alarms, expiry dates and the other findings of the status.
minor_changes:
  - There are 47 alerts. ``etcd_monitor_alerts`` changes their thresholds for each cluster, and each links to its section of the manual.
  - "``extensions/prometheus/etcd.yml`` has ``EtcdMetricsStale``, which fires until ``quorum.etcd.etcd_monitor`` has installed the timer."
  - role etcd - with hosts in the group ``infra``, ``-t etcd_cert`` and ``-t etcd_config`` also renew the certificates of monitoring servers,
    and write the scrape targets. ``--skip-tags etcd_register`` leaves these hosts alone.
bugfixes:
  - "``EtcdLeaderChanges`` no longer fires when the members are restarted several times, as in an upgrade by several steps."
