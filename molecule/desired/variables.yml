---
# Each variable of the roles is in one of these lists. testbed/plans/tests/recorded/desired.rs checks that.

# Another value, in this order. The status names `finding`, or else the variable.
walked:
  etcd_backup_schedule: {value: 2198-01-01 UTC}
  etcd_backup_dir: {value: /srv/own snapshots}
  etcd_backup_keep: {value: 30}
  etcd_backup_keep_days: {value: 14d}
  etcd_backup_copy_to: {value: [{path: /srv, anywhere: true}]}
  etcd_backup_credentials: {value: [{access_key_id: Key.Id, secret_access_key: Secret.Key}], finding: backup-credentials.json}
  etcd_backup_metrics_dir: {value: /var/lib/prometheus/node-exporter}
  etcd_backup_timeout: {value: 700}
  etcd_backup_window: {value: 2}
  etcd_drill_schedule: {value: 2198-01-01 UTC}
  etcd_defrag_schedule: {value: 2198-01-01 UTC}
  etcd_defrag_percent: {value: 60}
  etcd_defrag_megabytes: {value: 200}
  etcd_monitor_hash_interval: {value: 60}
  etcd_monitor_alerts: {value: {EtcdBackupOld: {threshold: 3}}, finding: quorum-etcd-etcd.yml}
  etcd_monitor_runbook_url: {value: "https://example.invalid/alerts", finding: quorum-etcd-etcd.yml}
  etcd_monitor_interval: {value: 2, finding: prometheus.yml}
  etcd_node_exporter_port: {value: 0, finding: prometheus.yml}
  etcd_targets_dir: {value: /srv/targets, finding: /srv/targets/etcd-1.yml}
  etcd_election_timeout: {value: 4000, finding: election-timeout}
  etcd_heartbeat_interval: {value: 120, finding: heartbeat-interval}
  etcd_quota_backend_bytes: {value: 3GB, finding: quota-backend-bytes}
  etcd_config_extra: {value: {max-wals: 6, bcrypt-cost: 4}, finding: max-wals}
  etcd_sandbox: {value: false, finding: etcd.service}
  etcd_binary: {value: /usr/bin/etcd, finding: backup.json}
  etcd_port: {value: 2479, finding: listen-client-urls}
  etcd_cert_names: {value: [etcd.example.invalid], finding: a new certificate}
  etcd_roles: {value: [{name: app, permissions: [{permission: read, key: /app/, prefix: true}]}], finding: "would change users, roles"}
  etcd_users: {value: [{name: app, password: App.Secret, roles: [app]}], finding: "would change users, roles"}
  etcd_monitoring: {value: false, finding: the inventory turns it off}

# These shape hosts too. Another value needs further variables, other hosts or another playbook, or is refused.
not_walked:
  [
    etcd_seq, etcd_name, etcd_cluster, etcd_address, etcd_listen_address, etcd_peer_address, etcd_peer_port, etcd_data, etcd_learner,
    etcd_tls, etcd_plain_clients, etcd_authentication, etcd_root_password, etcd_consumers, etcd_firewall,
    etcd_version, etcd_install_method, etcd_packages, etcd_archive,
    etcd_cert_method, etcd_cert_file, etcd_key_file, etcd_ca_file, etcd_client_cert_file, etcd_client_key_file, etcd_peer_cert_file,
    etcd_peer_key_file, etcd_peer_ca_file, etcd_cert_remote_src, etcd_cert_command, etcd_pki_dir, etcd_cert_validity, etcd_cert_renew_before,
    etcd_monitor_cert_file, etcd_monitor_key_file, etcd_monitor_ca_file,
  ]

# These steer a run, or name a place on the controller.
of_a_run:
  [
    etcd_init, etcd_preflight, etcd_clean, etcd_root_password_previous, etcd_timeout, etcd_force, etcd_safeguard, etcd_leader_prefer,
    etcd_backup_identity, etcd_backup_max_size, etcd_fetch_dir, etcd_monitor_dir, etcd_snapshot, etcd_snapshot_cluster_id,
    etcd_restore_bump, etcd_restore_prefix, etcd_restore_revision, etcd_restore_overwrite, etcd_restore_delete, etcd_restore_show_values,
    etcd_restore_dir, etcd_recover_from, etcd_upgrade_path, etcd_upgrade_pause_after, etcd_diagnose_dir, etcd_perf, etcd_perf_load,
    etcd_perf_seconds, etcd_status_format, etcd_status_html, etcd_status_strict, etcd_rm_data, etcd_rm_pkg, etcd_rm_snapshot,
    etcd_rm_snapshot_dir, etcd_rm_members, etcd_adopt_inventory,
  ]
