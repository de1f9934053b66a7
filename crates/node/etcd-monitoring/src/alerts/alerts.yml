---
# All alerts. docs/guides/alerts.md has a section for each, and collection/tests/prometheus/etcd.yml a case. In the texts,
#
#   @cls, @cluster  select the series of a cluster: those of etcd itself, and those of the textfile collector
#   @threshold      is the threshold; `unit` says what it counts, and `range` limits what users may set. Requests may rightly have
#                   a limit below 1 %. Of a quota, that is a fraction by mistake
#   @run, @limit    begin a command with a playbook, and limit it to the cluster
#   @NAME@          is the value of a variable of the cluster
etcd:
  - name: EtcdUnavailable
    # Members without a quorum have no leader, and those that are down report nothing.
    expr: >-
      max by (cls) (etcd_server_has_leader{@cls}) == 0
      or max by (cls) (up{job="etcd", @cls}) == 0
    for: 1m
    severity: critical
    summary: etcd cluster {{ $labels.cls }} does not serve
    description: 'No member has a leader. To see what is wrong and what would be repaired: @run.etcd_recover @limit --check --diff'

  - name: EtcdMemberDown
    expr: up{job="etcd", @cls} == 0 or etcd_server_has_leader{@cls} == 0
    for: 5m
    severity: warning
    summary: etcd member {{ $labels.ins }} is down
    description: >-
      It does not answer, or the other members do not reach it. To see what is wrong and what would be repaired:
      @run.etcd_recover @limit --check --diff

  - name: EtcdMemberBehind
    # Compared with the past, because members are not scraped at the same moment.
    expr: >-
      etcd_server_proposals_applied_total{@cls}
      < on (cls) group_left () max by (cls) (etcd_server_proposals_committed_total{@cls} offset 5m)
    # Longer than the offset: after a restore, the cluster counts from a lower number.
    for: 10m
    severity: warning
    summary: etcd member {{ $labels.ins }} is more than 5 minutes behind
    description: 'It lacks changes that the cluster has committed. To see how far it is behind: @run.etcd_status @limit'

  - name: EtcdRequestsFail
    # Streams end with an error whenever a client goes away, so only single requests count.
    expr: >-
      sum by (cls) (rate(grpc_server_handled_total{@cls, grpc_service=~"etcdserverpb.+", grpc_type="unary",
      grpc_code=~"DataLoss|DeadlineExceeded|Internal|ResourceExhausted|Unavailable"}[5m]))
      / sum by (cls) (rate(grpc_server_handled_total{@cls, grpc_service=~"etcdserverpb.+", grpc_type="unary"}[5m]))
      > @threshold / 100
    threshold: 5
    unit: '% of the requests'
    range: [0, 100]
    for: 5m
    severity: critical
    summary: etcd cluster {{ $labels.cls }} fails {{ $value | humanizePercentage }} of the requests
    description: 'The servers cause these errors, not the clients. To see what the cluster needs: @run.etcd_status @limit'

  - name: EtcdRequestsSlow
    # etcd counts these with any setting. Its histogram of requests needs `metrics: extensive`.
    expr: >-
      sum by (cls, ins) (rate(etcd_server_slow_apply_total{@cls}[5m]) + rate(etcd_server_slow_read_indexes_total{@cls}[5m]))
      / (sum by (cls, ins) (rate(grpc_server_handled_total{@cls, grpc_service=~"etcdserverpb.+", grpc_type="unary"}[5m]))
      + sum by (cls, ins) (deriv(etcd_server_proposals_applied_total{@cls}[5m])))
      > @threshold / 100
    threshold: 5
    unit: '% of the requests'
    range: [0, 100]
    for: 15m
    severity: warning
    summary: '{{ $value | humanizePercentage }} of the requests on etcd member {{ $labels.ins }} are slow'
    description: 'To measure disks and network: @run.etcd_status @limit -t etcd_perf'

  - name: EtcdProposalsFail
    expr: sum by (cls, ins) (increase(etcd_server_proposals_failed_total{@cls}[5m])) > @threshold
    threshold: 5
    unit: proposals in 5 minutes
    # Longer than the range, because some fail in each election.
    for: 15m
    severity: warning
    summary: Writes through etcd member {{ $labels.ins }} keep failing
    description: 'The cluster does not commit them in time. To see what it needs: @run.etcd_status @limit'

  - name: EtcdLeaderChanges
    # Not by members that have started meanwhile: they count the leader that they find as a change, and restarts move it on purpose.
    # Nor by those that are down, which may have started just before.
    expr: >-
      max by (cls) (increase(etcd_server_leader_changes_seen_total{@cls}[30m])
      and on (cls, ins) (time() - process_start_time_seconds{job="etcd", @cls} >= 1800)) >= @threshold
    threshold: 5
    unit: changes in 30 minutes
    severity: warning
    summary: etcd cluster {{ $labels.cls }} changes its leader often
    description: >-
      Writes wait during each change. Usually a disk or the network is too slow. To measure both: @run.etcd_status @limit -t etcd_perf

  - name: EtcdDiskSlow
    expr: &fsync histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{@cls}[5m]))) > @threshold
    # A tenth of the default election timeout.
    threshold: 0.1
    unit: seconds
    for: 15m
    severity: warning
    summary: The disk of etcd member {{ $labels.ins }} is slow
    description: &synced >-
      One of a hundred synced writes takes {{ $value | humanizeDuration }} or longer. To measure the disks:
      @run.etcd_status @limit -t etcd_perf

  - name: EtcdDiskStalls
    expr: *fsync
    threshold: 1
    unit: seconds
    for: 10m
    severity: critical
    summary: The disk of etcd member {{ $labels.ins }} stalls
    description: *synced

  - name: EtcdCommitsSlow
    expr: histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{@cls}[5m]))) > @threshold
    threshold: 0.25
    unit: seconds
    for: 15m
    severity: warning
    summary: etcd member {{ $labels.ins }} writes its database slowly
    description: >-
      One of a hundred commits takes {{ $value | humanizeDuration }} or longer. To measure the disks: @run.etcd_status @limit -t etcd_perf

  - name: EtcdPeersSlow
    expr: >-
      max by (cls, ins) (histogram_quantile(0.99,
      sum by (cls, ins, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{@cls}[5m])))) > @threshold
    threshold: 0.1
    unit: seconds
    for: 15m
    severity: warning
    summary: etcd member {{ $labels.ins }} reaches another member slowly
    description: >-
      One of a hundred round trips takes {{ $value | humanizeDuration }} or longer. To measure the network:
      @run.etcd_status @limit -t etcd_perf

  - name: EtcdQuotaNearlyUsed
    expr: &quota max by (cls) (etcd_mvcc_db_total_size_in_bytes{@cls} / etcd_server_quota_backend_bytes{@cls}) > @threshold / 100
    threshold: 80
    unit: '% of the quota'
    range: [1, 100]
    for: 10m
    severity: warning
    summary: The database of etcd cluster {{ $labels.cls }} has {{ $value | humanizePercentage }} of its quota
    description: 'At 100 %, etcd refuses writes. To release unused space: @run.etcd_maintain @limit'

  - name: EtcdQuotaUsed
    expr: *quota
    threshold: 95
    unit: '% of the quota'
    range: [1, 100]
    for: 1m
    severity: critical
    summary: etcd cluster {{ $labels.cls }} refuses writes, or soon will
    description: 'The database has {{ $value | humanizePercentage }} of its quota. To see what to do: @run.etcd_status @limit'

  - name: EtcdDatabaseGrows
    # Not below a quarter of the quota, because a new cluster grows fast while it is filled.
    expr: >-
      max by (cls) (predict_linear(etcd_mvcc_db_total_size_in_bytes{@cls}[1h], @threshold * 3600) > etcd_server_quota_backend_bytes{@cls}
      and etcd_mvcc_db_total_size_in_bytes{@cls} / etcd_server_quota_backend_bytes{@cls} > 0.25)
    threshold: 4
    unit: hours until it is full
    for: 15m
    severity: warning
    summary: The database of etcd cluster {{ $labels.cls }} will reach its quota within @threshold hours
    description: 'To delete old revisions, and release their space: @run.etcd_maintain @limit -t etcd_compact,etcd_defrag'

  - name: EtcdDatabaseFragmented
    expr: >-
      max by (cls) (etcd_mvcc_db_total_size_in_bytes{@cls} - etcd_mvcc_db_total_size_in_use_in_bytes{@cls} >= @etcd_defrag_megabytes@e6
      and 1 - etcd_mvcc_db_total_size_in_use_in_bytes{@cls} / etcd_mvcc_db_total_size_in_bytes{@cls} >= @etcd_defrag_percent@ / 100)
    for: 1h
    severity: info
    summary: The database of etcd cluster {{ $labels.cls }} has {{ $value | humanize1024 }}B of unused space
    description: 'It counts towards the quota. To release it: @run.etcd_maintain @limit'

  - name: EtcdVersionsDiffer
    expr: count by (cls) (count by (cls, server_version) (etcd_server_version{@cls})) > 1
    for: 2h
    severity: info
    summary: The members of etcd cluster {{ $labels.cls }} have different versions
    description: 'An upgrade is not finished. To see which members need it: @run.etcd_status @limit'

  - name: EtcdFileDescriptorsLow
    expr: max by (cls, ins) (process_open_fds{job="etcd", @cls} / process_max_fds{job="etcd", @cls}) > @threshold / 100
    threshold: 80
    unit: '% of the limit'
    range: [1, 100]
    for: 10m
    severity: warning
    summary: etcd member {{ $labels.ins }} uses {{ $value | humanizePercentage }} of its file descriptors
    description: 'Usually a client leaks connections. To collect what is needed to find it: @run.etcd_status @limit -t etcd_diagnose'

  - name: EtcdClockDiffers
    expr: max by (cls, ins) (abs(node_time_seconds{job="etcd-node", @cls} - timestamp(node_time_seconds{job="etcd-node", @cls}))) > @threshold
    threshold: 60
    unit: seconds
    for: 15m
    severity: warning
    summary: The clock of etcd member {{ $labels.ins }} differs by {{ $value | humanizeDuration }}
    description: 'It may reject valid certificates. To compare the clocks of all members: @run.etcd_status @limit'

# These have two sources: the jobs themselves with etcd_backup_metrics_dir, and the autopilot.
etcd-backup:
  - name: EtcdBackupOld
    expr: >-
      time() - max by (cluster) (etcd_backup_last_success_timestamp_seconds{@cluster} or etcd_status_backup_timestamp_seconds{@cluster} > 0)
      > @threshold * 3600
    # This fits backups that are taken once a day or more often.
    threshold: 26
    unit: hours
    severity: critical
    summary: etcd cluster {{ $labels.cluster }} has had no backup for more than @threshold hours
    description: &backup 'To take one now, and see why the scheduled ones fail: @run.etcd_backup @limit'

  - name: EtcdBackupCopyOld
    expr: time() - max by (cluster, destination) (etcd_status_backup_copy_timestamp_seconds{@cluster}) > @threshold * 3600
    threshold: 26
    unit: hours
    # A new destination has none until the next backup.
    for: 2h
    severity: warning
    summary: No backup of etcd cluster {{ $labels.cluster }} has arrived in {{ $labels.destination }} for more than @threshold hours
    description: *backup

  - name: EtcdBackupMissing
    expr: >-
      max by (cluster) (etcd_status_backup_timestamp_seconds{@cluster}) == 0
      or min by (cluster) (etcd_status_timer_installed{@cluster, timer="backup"}) == 0
    for: 2h
    severity: warning
    summary: Backups of etcd cluster {{ $labels.cluster }} are not set up
    description: 'To schedule them on all members, and take one: @run.etcd_backup @limit'

  - name: EtcdBackupFails
    expr: >-
      etcd_backup_last_run_success{@cluster} == 0
      or on (cluster, member) max without (timer) (etcd_status_timer_failed{@cluster, timer="backup"}) == 1
    # So that one failure among hourly backups is no alert.
    for: 90m
    severity: warning
    summary: Backups fail on etcd member {{ $labels.member }}
    description: 'To see the last error: @run.etcd_status @limit'

  - name: EtcdDrillFails
    expr: >-
      etcd_drill_last_run_success{@cluster} == 0
      or on (cluster, member) max without (timer) (etcd_status_timer_failed{@cluster, timer="drill"}) == 1
    severity: warning
    summary: A backup on etcd member {{ $labels.member }} could not be restored as a test
    description: 'journalctl -u etcd-drill on its host has the reason. To test it again there: systemctl start etcd-drill'

  - name: EtcdDefragFails
    expr: >-
      etcd_defrag_last_run_success{@cluster} == 0
      or on (cluster, member) max without (timer) (etcd_status_timer_failed{@cluster, timer="defrag"}) == 1
    # The autopilot tries three times within 20 minutes.
    for: 30m
    severity: warning
    summary: The scheduled defragmentation fails on etcd member {{ $labels.member }}
    description: 'journalctl -u etcd-autopilot on its host has the reason. To try it again: @run.etcd_maintain @limit'

etcd-status:
  - name: EtcdMetricsStale
    expr: >-
      max by (cluster, member) (label_replace(label_replace(up{job="etcd", @cls} == 1,
      "cluster", "$1", "cls", "(.*)"), "member", "$1", "ins", "(.*)"))
      unless on (cluster, member) (time() - etcd_status_last_run_timestamp_seconds{@cluster} < @threshold * 60)
    threshold: 5
    unit: minutes
    for: 10m
    severity: warning
    summary: The status of etcd member {{ $labels.member }} is stale or missing
    description: 'Its autopilot or its node_exporter does not run, so other alerts cannot fire. To repair that: @run.etcd_monitor @limit'

  - name: EtcdChecksFail
    expr: max by (cluster, member) (etcd_status_serving{@cluster} - etcd_status_cluster_readable{@cluster}) == 1
    for: 10m
    severity: warning
    summary: The host of etcd member {{ $labels.member }} cannot query its cluster
    description: 'Usually its password is rejected, and then its backups fail too. To see why: @run.etcd_status @limit'

  - name: EtcdAlarm
    expr: max by (cluster, kind) (etcd_status_alarm{@cluster}) == 1
    severity: critical
    summary: etcd cluster {{ $labels.cluster }} has the alarm {{ $labels.kind }}
    description: &recover 'To repair it: @run.etcd_recover @limit'

  - name: EtcdDataDiffers
    expr: min by (cluster) (etcd_status_hashes_agree{@cluster}) == 0
    for: 5m
    severity: critical
    summary: The members of etcd cluster {{ $labels.cluster }} have different data
    description: *recover

  - name: EtcdDataNotCompared
    expr: min by (cluster) (etcd_status_hashes_compared{@cluster}) == 0
    # So that one failure among hourly comparisons is no alert.
    for: 90m
    severity: warning
    summary: The data of the members of etcd cluster {{ $labels.cluster }} cannot be compared
    description: 'A difference would not be noticed. To compare it now, and see why that fails: @run.etcd_recover @limit --check --diff'

  - name: EtcdLoginsUnsafe
    expr: min by (cluster) (etcd_status_logins_safe{@cluster}) == 0
    for: 5m
    severity: critical
    summary: etcd cluster {{ $labels.cluster }} lets clients in without a password
    description: *recover

  - name: EtcdNoSpareVoter
    expr: >-
      max by (cluster) (etcd_status_voters_serving{@cluster})
      <= floor((max by (cluster) (etcd_status_voters{@cluster}) > 2) / 2) + 1
    for: 30m
    severity: critical
    summary: etcd cluster {{ $labels.cluster }} stops if one more member fails
    description: 'To bring the others back: @run.etcd_recover @limit'

  - name: EtcdLearnerNotPromoted
    expr: max by (cluster) (etcd_status_learner_age_seconds{@cluster}) > @threshold * 60
    threshold: 30
    unit: minutes
    severity: warning
    summary: etcd cluster {{ $labels.cluster }} has had a learner for {{ $value | humanizeDuration }}
    description: 'It has no vote, so it does not protect the cluster. To promote it: @run.etcd @limit -e etcd_init=existing'

  - name: EtcdMemberUnknown
    expr: >-
      min by (cluster) (etcd_status_members{@cluster})
      > count by (cluster) (label_replace(up{job="etcd", @cls}, "cluster", "$1", "cls", "(.*)"))
    for: 30m
    severity: warning
    summary: etcd cluster {{ $labels.cluster }} has a member that is not monitored
    description: 'To see which one the inventory lacks: @run.etcd_status @limit'

  - name: EtcdCertificateDue
    expr: >-
      min by (cluster, member, kind) (etcd_status_certificate_expiry_timestamp_seconds{@cluster}) - time()
      < (@etcd_cert_renew_before@ - 1) * 86400
    for: 1h
    severity: warning
    summary: &expires The {{ $labels.kind }} certificate of etcd member {{ $labels.member }} expires in {{ $value | humanizeDuration }}
    description: &renew 'To renew it, without a restart: @run.etcd @limit -t etcd_cert'

  - name: EtcdCertificateExpires
    expr: min by (cluster, member, kind) (etcd_status_certificate_expiry_timestamp_seconds{@cluster}) - time() < @threshold * 86400
    threshold: 7
    unit: days
    severity: critical
    summary: *expires
    description: *renew

  - name: EtcdCaExpires
    expr: min by (cluster, kind) (etcd_status_ca_expiry_timestamp_seconds{@cluster}) - time() < @threshold * 86400
    threshold: 89
    unit: days
    severity: warning
    summary: The CA of etcd cluster {{ $labels.cluster }} expires in {{ $value | humanizeDuration }}
    description: 'To renew it: @run.etcd -e etcd_force=renew_ca'

  - name: EtcdDiskFull
    expr: min by (cluster, member, directory) (etcd_status_disk_free_bytes{@cluster}) < @threshold * 1e6
    # The next two WAL files.
    threshold: 128
    unit: megabytes
    for: 2m
    severity: critical
    summary: The disk of etcd member {{ $labels.member }} has only {{ $value | humanize }}B free
    description: 'etcd exits when it cannot write. To see how much to free: @run.etcd_status @limit'

  - name: EtcdDiskTooSmall
    expr: max by (cluster, member) (etcd_status_defrag_lacking_bytes{@cluster}) > 0
    # The copy of a defragmentation takes that space for a while.
    for: 1h
    severity: warning
    summary: The disk of etcd member {{ $labels.member }} lacks {{ $value | humanize }}B for a defragmentation
    description: 'To see where to free it: @run.etcd_status @limit'

  - name: EtcdRestartPending
    expr: max by (cluster, member) (etcd_status_restart_pending{@cluster}) == 1
    for: 1d
    severity: info
    summary: etcd member {{ $labels.member }} runs with older settings than those in its files
    description: 'To restart the members that need it, one by one: @run.etcd @limit'

  - name: EtcdUnitDisabled
    expr: min by (cluster, member) (etcd_status_starts_at_boot{@cluster}) == 0
    for: 1h
    severity: warning
    summary: etcd member {{ $labels.member }} would not start after a boot
    description: 'To enable its unit: @run.etcd @limit'

  - name: EtcdTimerStopped
    expr: min by (cluster, member, timer) (etcd_status_timer_ready{@cluster}) == 0
    for: 1h
    severity: warning
    summary: The job etcd-{{ $labels.timer }} will not run on etcd member {{ $labels.member }}
    description: 'To see why, and the command that repairs it: @run.etcd_status @limit'

  - name: EtcdRecorderFails
    # A member that is down has an alert of its own.
    expr: >-
      min by (cluster, member) (etcd_status_recorder_recording{@cluster}) == 0
      and on (cluster, member) etcd_status_serving{@cluster} == 1
    for: 15m
    severity: warning
    summary: etcd member {{ $labels.member }} does not record its changes
    description: &recorder 'To see why, and the next step: @run.etcd_status @limit'

  - name: EtcdRecorderBehind
    expr: >-
      max by (cluster, member) (etcd_status_recorder_lag_seconds{@cluster}) > @threshold
      and on (cluster, member) etcd_status_recorder_recording{@cluster} == 1
    threshold: 60
    unit: seconds
    for: 10m
    severity: warning
    summary: The recording on etcd member {{ $labels.member }} is {{ $value | humanizeDuration }} behind
    description: *recorder

  - name: EtcdRecordingCopyBehind
    expr: max by (cluster, destination) (etcd_status_recorder_copy_lag_seconds{@cluster}) > @threshold * 60
    # A follower looks only once a minute.
    threshold: 5
    unit: minutes
    for: 10m
    severity: warning
    summary: The recording of etcd cluster {{ $labels.cluster }} does not arrive in {{ $labels.destination }}
    description: *recorder

  - name: EtcdRecordingGap
    # The last gaps of all members overlap. Nothing fills a gap, so the alert ends by itself.
    expr: >-
      (min by (cluster) (etcd_status_recorder_unbroken_timestamp_seconds{@cluster}) > time() - @threshold * 3600)
      > (max by (cluster) (etcd_status_recorder_gap_timestamp_seconds{@cluster}) > 0)
    threshold: 24
    unit: hours
    for: 10m
    severity: warning
    summary: The recording of etcd cluster {{ $labels.cluster }} has a gap on all members
    description: 'To see which times can be restored: @run.etcd_backup @limit -t etcd_list'

  - name: EtcdRecordingShortened
    expr: max by (cluster, member) (etcd_status_recorder_shortened{@cluster}) == 1
    severity: warning
    summary: etcd member {{ $labels.member }} has no room for all of etcd_recording_keep
    description: 'To see how far back its recording reaches: @run.etcd_status @limit'

  - name: EtcdReleaseInsecure
    expr: max by (cluster) (etcd_status_advisories{@cluster}) > 0
    for: 1d
    severity: info
    summary: etcd cluster {{ $labels.cluster }} runs a release with {{ $value }} known security problems
    description: 'To see the command that upgrades it: @run.etcd_status @limit'
