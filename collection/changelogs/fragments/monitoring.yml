---
major_changes:
  - The playbook ``quorum.etcd.etcd_monitor`` sets up Prometheus or VictoriaMetrics in one run, with a certificate, targets, scrape jobs,
    rules and a dashboard for Grafana. A timer on each member exports alarms, expiry dates and the other findings of the status.
minor_changes:
  - There are 41 alerts. ``etcd_monitor_alerts`` changes their thresholds for each cluster, and each links to its section of the manual.
  - "``extensions/prometheus/etcd.yml`` has ``EtcdMetricsStale``, which fires until ``quorum.etcd.etcd_monitor`` has installed the timer."
bugfixes:
  - "``EtcdLeaderChanges`` no longer fires when the members are restarted several times, as in an upgrade by several steps."
