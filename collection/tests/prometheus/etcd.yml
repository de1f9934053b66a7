---
# The alerts of extensions/prometheus/etcd.yml: each series is healthy first, without an alert, and then causes one.
# promtool test rules tests/prometheus/etcd.yml
rule_files:
  - ../../extensions/prometheus/etcd.yml
tests:
  - name: Members without a quorum
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x20}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-1"}', values: 1x10 0x10}
      - {series: 'up{cls="main", ins="main-2", job="etcd"}', values: 1x10 0x10}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-2"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-2"}', values: 1x10 stale}
    promql_expr_test:
      - expr: &firing count by (alertname, severity, cluster) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="EtcdUnavailable", severity="critical", cluster="main"}', value: 1}

  - name: All members are down
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x10 0x10}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-1"}', values: 1x10 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="EtcdUnavailable", severity="critical", cluster="main"}', value: 1}

  - name: One member of three is down, and another one is cut off
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x20}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-1"}', values: 1x20}
      - {series: 'up{cls="main", ins="main-2", job="etcd"}', values: 1x10 0x10}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-2"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-2"}', values: 1x10 stale}
      - {series: 'up{cls="main", ins="main-3", job="etcd"}', values: 1x20}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-3"}', values: 0+60x20}
      - {series: 'etcd_server_has_leader{cls="main", ins="main-3"}', values: 1x10 0x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="EtcdMemberDown", severity="warning", cluster="main"}', value: 2}

  - name: A member gets no more changes
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_committed_total{cls="main", ins="main-1"}', values: 300+100x60}
      - {series: 'etcd_server_proposals_applied_total{cls="main", ins="main-1"}', values: 300+100x60}
      - {series: 'etcd_server_proposals_applied_total{cls="main", ins="main-2"}', values: 0+100x40 4000x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples: []
      - expr: *firing
        eval_time: 52m
        exp_samples: []
      - expr: *firing
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="EtcdMemberBehind", severity="warning", cluster="main"}', value: 1}

  - name: Requests fail, and not only streams
    interval: 1m
    input_series:
      - {series: 'grpc_server_handled_total{cls="main", grpc_service="etcdserverpb.KV", grpc_type="unary", grpc_code="OK"}', values: 0+100x60}
      - {series: 'grpc_server_handled_total{cls="main", grpc_service="etcdserverpb.KV", grpc_type="bidi_stream", grpc_code="Unavailable"}', values: 0+100x60}
      - {series: 'grpc_server_handled_total{cls="main", grpc_service="etcdserverpb.KV", grpc_type="unary", grpc_code="Unavailable"}', values: 0x20 0+10x40}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="EtcdRequestsFail", severity="critical", cluster="main"}', value: 1}

  - name: More elections than a restart of all members needs
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{cls="main", ins="main-1"}', values: 1x40 2x5 3x5 4x5 5x10 6+1x10}
      - {series: 'process_start_time_seconds{cls="main", ins="main-1", job="etcd"}', values: 0x80}
    promql_expr_test:
      - expr: *firing
        eval_time: 65m
        exp_samples: []
      - expr: *firing
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="EtcdLeaderChanges", severity="warning", cluster="main"}', value: 1}

  - name: A disk becomes slow
    interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="0.064"}', values: 0+100x30 3090+90x40}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="0.128"}', values: 0+100x30 3095+95x40}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="+Inf"}', values: 0+100x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 55m
        exp_samples:
          - {labels: '{alertname="EtcdDiskSlow", severity="warning", cluster="main"}', value: 1}

  - name: A database grows up to its quota
    interval: 1m
    input_series:
      - {series: 'etcd_server_quota_backend_bytes{cls="main", ins="main-1"}', values: 8e9x60}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{cls="main", ins="main-1"}', values: 6e9x20 7e9x20 7.8e9x20}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{cls="main", ins="main-1"}', values: 6e9x20 7e9x20 7.8e9x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="EtcdQuotaNearlyUsed", severity="warning", cluster="main"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="EtcdDatabaseGrows", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdQuotaNearlyUsed", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdQuotaUsed", severity="critical", cluster="main"}', value: 1}
    alert_rule_test:
      - alertname: EtcdQuotaNearlyUsed
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, cls: main, cluster: main}
            exp_annotations:
              summary: The database of etcd cluster main has 87.5% of its quota
              runbook_url: https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdquotanearlyused
              description: >-
                At 100 %, etcd refuses writes. To release unused space:
                ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l main

  - name: Most keys are deleted
    interval: 1m
    input_series:
      - {series: 'etcd_server_quota_backend_bytes{cls="main", ins="main-1"}', values: 8e9x180}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{cls="main", ins="main-1"}', values: 1e9x180}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{cls="main", ins="main-1"}', values: 9e8x90 3e8x90}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{cls="main", ins="main-2"}', values: 5e7x180}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{cls="main", ins="main-2"}', values: 1e7x180}
    promql_expr_test:
      - expr: *firing
        eval_time: 90m
        exp_samples: []
      - expr: *firing
        eval_time: 160m
        exp_samples:
          - {labels: '{alertname="EtcdDatabaseFragmented", severity="info", cluster="main"}', value: 1}

  - name: An upgrade stops after the first member
    interval: 1m
    input_series:
      - {series: 'etcd_server_version{cls="main", ins="main-1", server_version="3.5.35"}', values: 1x150 stale}
      - {series: 'etcd_server_version{cls="main", ins="main-1", server_version="3.6.16"}', values: _x150 1x150}
      - {series: 'etcd_server_version{cls="main", ins="main-2", server_version="3.5.35"}', values: 1x300}
    promql_expr_test:
      - expr: *firing
        eval_time: 150m
        exp_samples: []
      - expr: *firing
        eval_time: 280m
        exp_samples:
          - {labels: '{alertname="EtcdVersionsDiffer", severity="info", cluster="main"}', value: 1}

  - name: Backups end
    interval: 1h
    input_series:
      - {series: 'etcd_backup_last_success_timestamp_seconds{cluster="main", member="main-1"}', values: 0x3 10800x48}
      - {series: 'etcd_backup_last_success_timestamp_seconds{cluster="main", member="main-2"}', values: 0x51}
    promql_expr_test:
      - expr: *firing
        eval_time: 29h
        exp_samples: []
      - expr: *firing
        eval_time: 30h
        exp_samples:
          - {labels: '{alertname="EtcdBackupOld", severity="critical", cluster="main"}', value: 1}

  - name: Scheduled runs of a member fail
    interval: 1m
    input_series:
      - {series: 'etcd_backup_last_run_success{cluster="main", member="main-1"}', values: 1x20 0x200}
      - {series: 'etcd_backup_last_run_success{cluster="main", member="main-2"}', values: 1x220}
      - {series: 'etcd_drill_last_run_success{cluster="main", member="main-1"}', values: 1x20 0x200}
      - {series: 'etcd_defrag_last_run_success{cluster="main", member="main-1"}', values: 1x20 0x200}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 100m
        exp_samples:
          - {labels: '{alertname="EtcdDefragFails", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDrillFails", severity="warning", cluster="main"}', value: 1}
      - expr: *firing
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="EtcdBackupFails", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDefragFails", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDrillFails", severity="warning", cluster="main"}', value: 1}

  - name: Requests become slow
    interval: 1m
    input_series:
      - {series: 'etcd_server_slow_apply_total{cls="main", ins="main-1"}', values: 0x20 0+20x40}
      - {series: 'etcd_server_slow_read_indexes_total{cls="main", ins="main-1"}', values: 0x60}
      - {series: 'etcd_server_proposals_applied_total{cls="main", ins="main-1"}', values: 0+50x60}
      - {series: 'grpc_server_handled_total{cls="main", ins="main-1", grpc_service="etcdserverpb.KV", grpc_type="unary", grpc_code="OK"}', values: 0+50x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="EtcdRequestsSlow", severity="warning", cluster="main"}', value: 1}

  - name: Proposals fail in one election, and later all the time
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_failed_total{cls="main", ins="main-1"}', values: 0x5 50x24 50+10x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 21m, exp_samples: []}
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="EtcdProposalsFail", severity="warning", cluster="main"}', value: 1}

  - name: Members restart three times; then they elect without a restart
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{cls="main", ins="main-1"}', values: 1x39 2 1 2 1 2 1 2x40 3+1x10}
      - {series: 'process_start_time_seconds{cls="main", ins="main-1", job="etcd"}', values: 0x40 2460x1 2580x1 2700x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 47m, exp_samples: []}
      - expr: *firing
        eval_time: 95m
        exp_samples:
          - {labels: '{alertname="EtcdLeaderChanges", severity="warning", cluster="main"}', value: 1}

  - name: Members restart three times; then the host of one is off
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{cls="main", ins="main-1"}', values: 1x39 2 1 2 1 2 1 2 2 stale}
      - {series: 'process_start_time_seconds{cls="main", ins="main-1", job="etcd"}', values: 0x40 2460x1 2580x1 2700x2 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 50m, exp_samples: []}

  - name: One comparison of hashes fails, and later all do
    interval: 1m
    input_series:
      - {series: 'etcd_status_hashes_compared{cluster="main", member="main-1"}', values: 1x9 0x59 1x9 0x120}
    promql_expr_test:
      - {expr: *firing, eval_time: 69m, exp_samples: []}
      - expr: *firing
        eval_time: 180m
        exp_samples:
          - {labels: '{alertname="EtcdDataNotCompared", severity="warning", cluster="main"}', value: 1}

  - name: A disk stalls
    interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="0.008"}', values: 0+100x20 2000x40}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="4.096"}', values: 0+100x60}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{cls="main", ins="main-1", le="+Inf"}', values: 0+100x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="EtcdDiskSlow", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDiskStalls", severity="critical", cluster="main"}', value: 1}

  - name: Commits become slow
    interval: 1m
    input_series:
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{cls="main", ins="main-1", le="0.008"}', values: 0+100x20 2000x40}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{cls="main", ins="main-1", le="0.512"}', values: 0+100x60}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{cls="main", ins="main-1", le="+Inf"}', values: 0+100x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="EtcdCommitsSlow", severity="warning", cluster="main"}', value: 1}

  - name: The way to one member becomes slow
    interval: 1m
    input_series:
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{cls="main", ins="main-1", To="a", le="0.0064"}', values: 0+100x20 2000x40}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{cls="main", ins="main-1", To="a", le="0.4096"}', values: 0+100x60}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{cls="main", ins="main-1", To="a", le="+Inf"}', values: 0+100x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="EtcdPeersSlow", severity="warning", cluster="main"}', value: 1}

  - name: A database grows fast
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_bytes{cls="main", ins="main-1"}', values: 300x60 300+5x60}
      - {series: 'etcd_server_quota_backend_bytes{cls="main", ins="main-1"}', values: 1000x121}
    promql_expr_test:
      - {expr: *firing, eval_time: 60m, exp_samples: []}
      - expr: *firing
        eval_time: 118m
        exp_samples:
          - {labels: '{alertname="EtcdDatabaseGrows", severity="warning", cluster="main"}', value: 1}

  - name: A client leaks connections
    interval: 1m
    input_series:
      - {series: 'process_open_fds{cls="main", ins="main-1", job="etcd"}', values: 100x20 900x20}
      - {series: 'process_max_fds{cls="main", ins="main-1", job="etcd"}', values: 1000x41}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="EtcdFileDescriptorsLow", severity="warning", cluster="main"}', value: 1}

  - name: A clock jumps
    interval: 1m
    input_series:
      - {series: 'node_time_seconds{cls="main", ins="main-1", job="etcd-node"}', values: 0+60x20 2000+60x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="EtcdClockDiffers", severity="warning", cluster="main"}', value: 1}

  - name: The timer stops, and its file stays
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x60}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x20 1200x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 22m, exp_samples: []}
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="EtcdMetricsStale", severity="warning", cluster="main"}', value: 1}

  - name: Its metrics vanish
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x60}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x20 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 22m, exp_samples: []}
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="EtcdMetricsStale", severity="warning", cluster="main"}', value: 1}

  - name: The password on a host is rejected
    interval: 1m
    input_series:
      - {series: 'etcd_status_serving{cluster="main", member="main-1"}', values: 1x60}
      - {series: 'etcd_status_cluster_readable{cluster="main", member="main-1"}', values: 1x20 0x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="EtcdChecksFail", severity="warning", cluster="main"}', value: 1}

  - name: An alarm, different data, and no authentication
    interval: 1m
    input_series:
      - {series: 'etcd_status_alarm{cluster="main", member="main-1", kind="NOSPACE"}', values: 0x20 1x20}
      - {series: 'etcd_status_hashes_agree{cluster="main", member="main-1"}', values: 1x20 0x20}
      - {series: 'etcd_status_logins_safe{cluster="main", member="main-1"}', values: 1x20 0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="EtcdAlarm", severity="critical", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDataDiffers", severity="critical", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdLoginsUnsafe", severity="critical", cluster="main"}', value: 1}

  - name: Of five voters, one fails, and then a second; a single one has none to lose
    interval: 5m
    input_series:
      - {series: 'etcd_status_voters{cluster="main", member="main-1"}', values: 5x30}
      - {series: 'etcd_status_voters_serving{cluster="main", member="main-1"}', values: 4x12 3x18}
      - {series: 'etcd_status_voters{cluster="one", member="one-1"}', values: 1x30}
      - {series: 'etcd_status_voters_serving{cluster="one", member="one-1"}', values: 1x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 60m, exp_samples: []}
      - expr: *firing
        eval_time: 100m
        exp_samples:
          - {labels: '{alertname="EtcdNoSpareVoter", severity="critical", cluster="main"}', value: 1}

  - name: A learner is never promoted
    interval: 1m
    input_series:
      - {series: 'etcd_status_learner_age_seconds{cluster="main", member="main-1"}', values: 0+60x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: []}
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="EtcdLearnerNotPromoted", severity="warning", cluster="main"}', value: 1}

  - name: A member is added by hand
    interval: 1m
    input_series:
      - {series: 'up{cls="main", ins="main-1", job="etcd"}', values: 1x90}
      - {series: 'etcd_status_last_run_timestamp_seconds{cluster="main", member="main-1"}', values: 0+60x200}
      - {series: 'etcd_status_members{cluster="main", member="main-1"}', values: 1x40 2x50}
    promql_expr_test:
      - {expr: *firing, eval_time: 40m, exp_samples: []}
      - expr: *firing
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="EtcdMemberUnknown", severity="warning", cluster="main"}', value: 1}

  - name: Certificates and the CA run out
    interval: 5m
    input_series:
      - series: 'etcd_status_certificate_expiry_timestamp_seconds{cluster="main", member="main-1", kind="server"}'
        values: 9000000x20 1700000x20 172800x20
      - {series: 'etcd_status_ca_expiry_timestamp_seconds{cluster="main", member="main-1", kind="server"}', values: 9000000x20 7000000x41}
    promql_expr_test:
      - {expr: *firing, eval_time: 100m, exp_samples: []}
      - expr: *firing
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="EtcdCaExpires", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdCertificateDue", severity="warning", cluster="main"}', value: 1}
      - expr: *firing
        eval_time: 220m
        exp_samples:
          - {labels: '{alertname="EtcdCaExpires", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdCertificateDue", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdCertificateExpires", severity="critical", cluster="main"}', value: 1}

  - name: A disk fills up
    interval: 5m
    input_series:
      - {series: 'etcd_status_disk_free_bytes{cluster="main", member="main-1", directory="data"}', values: 9e9x20 1e8x20}
      - {series: 'etcd_status_defrag_lacking_bytes{cluster="main", member="main-1"}', values: 0x20 5e8x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 100m, exp_samples: []}
      - expr: *firing
        eval_time: 180m
        exp_samples:
          - {labels: '{alertname="EtcdDiskFull", severity="critical", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDiskTooSmall", severity="warning", cluster="main"}', value: 1}

  - name: A unit and a timer are disabled
    interval: 5m
    input_series:
      - {series: 'etcd_status_starts_at_boot{cluster="main", member="main-1"}', values: 1x20 0x20}
      - {series: 'etcd_status_timer_ready{cluster="main", member="main-1", timer="backup"}', values: 1x20 0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 100m, exp_samples: []}
      - expr: *firing
        eval_time: 180m
        exp_samples:
          - {labels: '{alertname="EtcdTimerStopped", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdUnitDisabled", severity="warning", cluster="main"}', value: 1}

  - name: A restart and an upgrade wait for more than a day
    interval: 5m
    input_series:
      - {series: 'etcd_status_restart_pending{cluster="main", member="main-1"}', values: 1x300}
      - {series: 'etcd_status_advisories{cluster="main", member="main-1"}', values: 2x300}
    promql_expr_test:
      - {expr: *firing, eval_time: 23h, exp_samples: []}
      - expr: *firing
        eval_time: 25h
        exp_samples:
          - {labels: '{alertname="EtcdReleaseInsecure", severity="info", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdRestartPending", severity="info", cluster="main"}', value: 1}

  - name: Backups are never set up
    interval: 5m
    input_series:
      - {series: 'etcd_status_backup_timestamp_seconds{cluster="main", member="main-1"}', values: 0x330}
      - {series: 'etcd_status_timer_installed{cluster="main", member="main-1", timer="backup"}', values: 0x330}
    promql_expr_test:
      - {expr: *firing, eval_time: 100m, exp_samples: []}
      - expr: *firing
        eval_time: 27h
        exp_samples:
          - {labels: '{alertname="EtcdBackupMissing", severity="warning", cluster="main"}', value: 1}

  - name: Backups and copies end, as the timer reports it
    interval: 5m
    input_series:
      - {series: 'etcd_status_backup_timestamp_seconds{cluster="main", member="main-1"}', values: 60x360}
      - {series: 'etcd_status_backup_copy_timestamp_seconds{cluster="main", member="main-1", destination="/mnt"}', values: 60x360}
    promql_expr_test:
      - {expr: *firing, eval_time: 25h, exp_samples: []}
      - expr: *firing
        eval_time: 29h
        exp_samples:
          - {labels: '{alertname="EtcdBackupCopyOld", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdBackupOld", severity="critical", cluster="main"}', value: 1}

  - name: Jobs fail, as the timer reports it
    interval: 5m
    input_series:
      - {series: 'etcd_status_timer_failed{cluster="main", member="main-1", timer="backup"}', values: 0x20 1x30}
      - {series: 'etcd_status_timer_failed{cluster="main", member="main-1", timer="drill"}', values: 0x20 1x30}
      - {series: 'etcd_status_timer_failed{cluster="main", member="main-1", timer="defrag"}', values: 0x20 1x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 100m, exp_samples: []}
      - expr: *firing
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="EtcdBackupFails", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDefragFails", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdDrillFails", severity="warning", cluster="main"}', value: 1}

  - name: A recorder fails, and another one has lost its member
    interval: 5m
    input_series:
      - {series: 'etcd_status_serving{cluster="main", member="main-1"}', values: 1x20}
      - {series: 'etcd_status_recorder_recording{cluster="main", member="main-1"}', values: 1x10 0x10}
      - {series: 'etcd_status_recorder_lag_seconds{cluster="main", member="main-1"}', values: 1x10 300+300x10}
      - {series: 'etcd_status_serving{cluster="main", member="main-2"}', values: 1x10 0x10}
      - {series: 'etcd_status_recorder_recording{cluster="main", member="main-2"}', values: 1x10 0x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 50m, exp_samples: []}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="EtcdRecorderFails", severity="warning", cluster="main"}', value: 1}

  - name: A recorder and its destination fall behind, and its disk fills
    interval: 5m
    input_series:
      - {series: 'etcd_status_recorder_recording{cluster="main", member="main-1"}', values: 1x20}
      - {series: 'etcd_status_recorder_lag_seconds{cluster="main", member="main-1"}', values: 3x10 90x10}
      - {series: 'etcd_status_recorder_copy_lag_seconds{cluster="main", member="main-1", destination="/mnt"}', values: 65x10 400+300x10}
      - {series: 'etcd_status_recorder_shortened{cluster="main", member="main-1"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 50m, exp_samples: []}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="EtcdRecorderBehind", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdRecordingCopyBehind", severity="warning", cluster="main"}', value: 1}
          - {labels: '{alertname="EtcdRecordingShortened", severity="warning", cluster="main"}', value: 1}

  - name: Members have no gaps, then gaps at different times, and then at the same time
    interval: 5m
    input_series:
      - {series: 'etcd_status_recorder_gap_timestamp_seconds{cluster="main", member="main-1"}', values: 0x4 100x5 3000x320}
      - {series: 'etcd_status_recorder_unbroken_timestamp_seconds{cluster="main", member="main-1"}', values: 10x4 200x5 3200x320}
      - {series: 'etcd_status_recorder_gap_timestamp_seconds{cluster="main", member="main-2"}', values: 0x4 300x5 3100x320}
      - {series: 'etcd_status_recorder_unbroken_timestamp_seconds{cluster="main", member="main-2"}', values: 12x4 400x5 3250x320}
    promql_expr_test:
      - {expr: *firing, eval_time: 50m, exp_samples: []}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="EtcdRecordingGap", severity="warning", cluster="main"}', value: 1}
      - {expr: *firing, eval_time: 26h, exp_samples: []}
