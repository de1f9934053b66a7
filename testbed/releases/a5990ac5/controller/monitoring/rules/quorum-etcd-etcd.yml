# Managed by quorum.etcd: the next run overwrites changes.
groups:
  - name: "etcd/etcd"
    interval: 15s
    rules:
      - alert: EtcdUnavailable
        expr: "max by (cls) (etcd_server_has_leader{cls=\"etcd\"}) == 0 or max by (cls) (up{job=\"etcd\", cls=\"etcd\"}) == 0"
        for: 1m
        labels:
          severity: "critical"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd cluster {{ $labels.cls }} does not serve"
          description: "No member has a leader. To see what is wrong and what would be repaired: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cls }} --check --diff"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdunavailable"
      - alert: EtcdMemberDown
        expr: "up{job=\"etcd\", cls=\"etcd\"} == 0 or etcd_server_has_leader{cls=\"etcd\"} == 0"
        for: 5m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd member {{ $labels.ins }} is down"
          description: "It does not answer, or the other members do not reach it. To see what is wrong and what would be repaired: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cls }} --check --diff"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdmemberdown"
      - alert: EtcdMemberBehind
        expr: "etcd_server_proposals_applied_total{cls=\"etcd\"} < on (cls) group_left () max by (cls) (etcd_server_proposals_committed_total{cls=\"etcd\"} offset 5m)"
        for: 10m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd member {{ $labels.ins }} is more than 5 minutes behind"
          description: "It lacks changes that the cluster has committed. To see how far it is behind: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdmemberbehind"
      - alert: EtcdRequestsFail
        expr: "sum by (cls) (rate(grpc_server_handled_total{cls=\"etcd\", grpc_service=~\"etcdserverpb.+\", grpc_type=\"unary\", grpc_code=~\"DataLoss|DeadlineExceeded|Internal|ResourceExhausted|Unavailable\"}[5m])) / sum by (cls) (rate(grpc_server_handled_total{cls=\"etcd\", grpc_service=~\"etcdserverpb.+\", grpc_type=\"unary\"}[5m])) > 5 / 100"
        for: 5m
        labels:
          severity: "critical"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd cluster {{ $labels.cls }} fails {{ $value | humanizePercentage }} of the requests"
          description: "The servers cause these errors, not the clients. To see what the cluster needs: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrequestsfail"
      - alert: EtcdRequestsSlow
        expr: "sum by (cls, ins) (rate(etcd_server_slow_apply_total{cls=\"etcd\"}[5m]) + rate(etcd_server_slow_read_indexes_total{cls=\"etcd\"}[5m])) / (sum by (cls, ins) (rate(grpc_server_handled_total{cls=\"etcd\", grpc_service=~\"etcdserverpb.+\", grpc_type=\"unary\"}[5m])) + sum by (cls, ins) (deriv(etcd_server_proposals_applied_total{cls=\"etcd\"}[5m]))) > 5 / 100"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests on etcd member {{ $labels.ins }} are slow"
          description: "To measure disks and network: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrequestsslow"
      - alert: EtcdProposalsFail
        expr: "sum by (cls, ins) (increase(etcd_server_proposals_failed_total{cls=\"etcd\"}[5m])) > 5"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "Writes through etcd member {{ $labels.ins }} keep failing"
          description: "The cluster does not commit them in time. To see what it needs: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdproposalsfail"
      - alert: EtcdLeaderChanges
        expr: "max by (cls) (increase(etcd_server_leader_changes_seen_total{cls=\"etcd\"}[30m]) and on (cls, ins) (time() - process_start_time_seconds{job=\"etcd\", cls=\"etcd\"} >= 1800)) >= 5"
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd cluster {{ $labels.cls }} changes its leader often"
          description: "Writes wait during each change. Usually a disk or the network is too slow. To measure both: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdleaderchanges"
      - alert: EtcdDiskSlow
        expr: "histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cls=\"etcd\"}[5m]))) > 0.1"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The disk of etcd member {{ $labels.ins }} is slow"
          description: "One of a hundred synced writes takes {{ $value | humanizeDuration }} or longer. To measure the disks: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddiskslow"
      - alert: EtcdDiskStalls
        expr: "histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cls=\"etcd\"}[5m]))) > 1"
        for: 10m
        labels:
          severity: "critical"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The disk of etcd member {{ $labels.ins }} stalls"
          description: "One of a hundred synced writes takes {{ $value | humanizeDuration }} or longer. To measure the disks: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddiskstalls"
      - alert: EtcdCommitsSlow
        expr: "histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{cls=\"etcd\"}[5m]))) > 0.25"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd member {{ $labels.ins }} writes its database slowly"
          description: "One of a hundred commits takes {{ $value | humanizeDuration }} or longer. To measure the disks: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdcommitsslow"
      - alert: EtcdPeersSlow
        expr: "max by (cls, ins) (histogram_quantile(0.99, sum by (cls, ins, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{cls=\"etcd\"}[5m])))) > 0.1"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd member {{ $labels.ins }} reaches another member slowly"
          description: "One of a hundred round trips takes {{ $value | humanizeDuration }} or longer. To measure the network: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdpeersslow"
      - alert: EtcdQuotaNearlyUsed
        expr: "max by (cls) (etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"} / etcd_server_quota_backend_bytes{cls=\"etcd\"}) > 80 / 100"
        for: 10m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The database of etcd cluster {{ $labels.cls }} has {{ $value | humanizePercentage }} of its quota"
          description: "At 100 %, etcd refuses writes. To release unused space: ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdquotanearlyused"
      - alert: EtcdQuotaUsed
        expr: "max by (cls) (etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"} / etcd_server_quota_backend_bytes{cls=\"etcd\"}) > 95 / 100"
        for: 1m
        labels:
          severity: "critical"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd cluster {{ $labels.cls }} refuses writes, or soon will"
          description: "The database has {{ $value | humanizePercentage }} of its quota. To see what to do: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdquotaused"
      - alert: EtcdDatabaseGrows
        expr: "max by (cls) (predict_linear(etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"}[1h], 4 * 3600) > etcd_server_quota_backend_bytes{cls=\"etcd\"} and etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"} / etcd_server_quota_backend_bytes{cls=\"etcd\"} > 0.25)"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The database of etcd cluster {{ $labels.cls }} will reach its quota within 4 hours"
          description: "To delete old revisions, and release their space: ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l {{ $labels.cls }} -t etcd_compact,etcd_defrag"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddatabasegrows"
      - alert: EtcdDatabaseFragmented
        expr: "max by (cls) (etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"} - etcd_mvcc_db_total_size_in_use_in_bytes{cls=\"etcd\"} >= 100e6 and 1 - etcd_mvcc_db_total_size_in_use_in_bytes{cls=\"etcd\"} / etcd_mvcc_db_total_size_in_bytes{cls=\"etcd\"} >= 50 / 100)"
        for: 1h
        labels:
          severity: "info"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The database of etcd cluster {{ $labels.cls }} has {{ $value | humanize1024 }}B of unused space"
          description: "It counts towards the quota. To release it: ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddatabasefragmented"
      - alert: EtcdVersionsDiffer
        expr: "count by (cls) (count by (cls, server_version) (etcd_server_version{cls=\"etcd\"})) > 1"
        for: 2h
        labels:
          severity: "info"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The members of etcd cluster {{ $labels.cls }} have different versions"
          description: "An upgrade is not finished. To see which members need it: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdversionsdiffer"
      - alert: EtcdFileDescriptorsLow
        expr: "max by (cls, ins) (process_open_fds{job=\"etcd\", cls=\"etcd\"} / process_max_fds{job=\"etcd\", cls=\"etcd\"}) > 80 / 100"
        for: 10m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "etcd member {{ $labels.ins }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: "Usually a client leaks connections. To collect what is needed to find it: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_diagnose"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdfiledescriptorslow"
      - alert: EtcdClockDiffers
        expr: "max by (cls, ins) (abs(node_time_seconds{job=\"etcd-node\", cls=\"etcd\"} - timestamp(node_time_seconds{job=\"etcd-node\", cls=\"etcd\"}))) > 60"
        for: 15m
        labels:
          severity: "warning"
          cluster: "{{ $labels.cls }}"
        annotations:
          summary: "The clock of etcd member {{ $labels.ins }} differs by {{ $value | humanizeDuration }}"
          description: "It may reject valid certificates. To compare the clocks of all members: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdclockdiffers"
  - name: "etcd-backup/etcd"
    interval: 15s
    rules:
      - alert: EtcdBackupOld
        expr: "time() - max by (cluster) (etcd_backup_last_success_timestamp_seconds{cluster=\"etcd\"} or etcd_status_backup_timestamp_seconds{cluster=\"etcd\"} > 0) > 26 * 3600"
        labels:
          severity: "critical"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} has had no backup for more than 26 hours"
          description: "To take one now, and see why the scheduled ones fail: ansible-playbook -i hosts.yml quorum.etcd.etcd_backup -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdbackupold"
      - alert: EtcdBackupCopyOld
        expr: "time() - max by (cluster, destination) (etcd_status_backup_copy_timestamp_seconds{cluster=\"etcd\"}) > 26 * 3600"
        for: 2h
        labels:
          severity: "warning"
        annotations:
          summary: "No backup of etcd cluster {{ $labels.cluster }} has arrived in {{ $labels.destination }} for more than 26 hours"
          description: "To take one now, and see why the scheduled ones fail: ansible-playbook -i hosts.yml quorum.etcd.etcd_backup -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdbackupcopyold"
      - alert: EtcdBackupMissing
        expr: "max by (cluster) (etcd_status_backup_timestamp_seconds{cluster=\"etcd\"}) == 0 or min by (cluster) (etcd_status_timer_installed{cluster=\"etcd\", timer=\"backup\"}) == 0"
        for: 2h
        labels:
          severity: "warning"
        annotations:
          summary: "Backups of etcd cluster {{ $labels.cluster }} are not set up"
          description: "To schedule them on all members, and take one: ansible-playbook -i hosts.yml quorum.etcd.etcd_backup -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdbackupmissing"
      - alert: EtcdBackupFails
        expr: "etcd_backup_last_run_success{cluster=\"etcd\"} == 0 or on (cluster, member) max without (timer) (etcd_status_timer_failed{cluster=\"etcd\", timer=\"backup\"}) == 1"
        for: 90m
        labels:
          severity: "warning"
        annotations:
          summary: "Backups fail on etcd member {{ $labels.member }}"
          description: "To see the last error: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdbackupfails"
      - alert: EtcdDrillFails
        expr: "etcd_drill_last_run_success{cluster=\"etcd\"} == 0 or on (cluster, member) max without (timer) (etcd_status_timer_failed{cluster=\"etcd\", timer=\"drill\"}) == 1"
        labels:
          severity: "warning"
        annotations:
          summary: "A backup on etcd member {{ $labels.member }} could not be restored as a test"
          description: "journalctl -u etcd-drill on its host has the reason. To test it again there: systemctl start etcd-drill"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddrillfails"
      - alert: EtcdDefragFails
        expr: "etcd_defrag_last_run_success{cluster=\"etcd\"} == 0 or on (cluster, member) max without (timer) (etcd_status_timer_failed{cluster=\"etcd\", timer=\"defrag\"}) == 1"
        for: 30m
        labels:
          severity: "warning"
        annotations:
          summary: "The scheduled defragmentation fails on etcd member {{ $labels.member }}"
          description: "journalctl -u etcd-defrag on its host has the reason. To try it again there: systemctl start etcd-defrag"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddefragfails"
  - name: "etcd-status/etcd"
    interval: 15s
    rules:
      - alert: EtcdMetricsStale
        expr: "max by (cluster, member) (label_replace(label_replace(up{job=\"etcd\", cls=\"etcd\"} == 1, \"cluster\", \"$1\", \"cls\", \"(.*)\"), \"member\", \"$1\", \"ins\", \"(.*)\")) unless on (cluster, member) (time() - etcd_status_last_run_timestamp_seconds{cluster=\"etcd\"} < 5 * 60)"
        for: 10m
        labels:
          severity: "warning"
        annotations:
          summary: "The status of etcd member {{ $labels.member }} is stale or missing"
          description: "Its timer or its node_exporter does not run, so other alerts cannot fire. To repair that: ansible-playbook -i hosts.yml quorum.etcd.etcd_monitor -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdmetricsstale"
      - alert: EtcdChecksFail
        expr: "max by (cluster, member) (etcd_status_serving{cluster=\"etcd\"} - etcd_status_cluster_readable{cluster=\"etcd\"}) == 1"
        for: 10m
        labels:
          severity: "warning"
        annotations:
          summary: "The host of etcd member {{ $labels.member }} cannot query its cluster"
          description: "Usually its password is rejected, and then its backups fail too. To see why: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdchecksfail"
      - alert: EtcdAlarm
        expr: "max by (cluster, kind) (etcd_status_alarm{cluster=\"etcd\"}) == 1"
        labels:
          severity: "critical"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} has the alarm {{ $labels.kind }}"
          description: "To repair it: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdalarm"
      - alert: EtcdDataDiffers
        expr: "min by (cluster) (etcd_status_hashes_agree{cluster=\"etcd\"}) == 0"
        for: 5m
        labels:
          severity: "critical"
        annotations:
          summary: "The members of etcd cluster {{ $labels.cluster }} have different data"
          description: "To repair it: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddatadiffers"
      - alert: EtcdDataNotCompared
        expr: "min by (cluster) (etcd_status_hashes_compared{cluster=\"etcd\"}) == 0"
        for: 90m
        labels:
          severity: "warning"
        annotations:
          summary: "The data of the members of etcd cluster {{ $labels.cluster }} cannot be compared"
          description: "A difference would not be noticed. To compare it now, and see why that fails: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cluster }} --check --diff"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddatanotcompared"
      - alert: EtcdLoginsUnsafe
        expr: "min by (cluster) (etcd_status_logins_safe{cluster=\"etcd\"}) == 0"
        for: 5m
        labels:
          severity: "critical"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} lets clients in without a password"
          description: "To repair it: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdloginsunsafe"
      - alert: EtcdNoSpareVoter
        expr: "max by (cluster) (etcd_status_voters_serving{cluster=\"etcd\"}) <= floor((max by (cluster) (etcd_status_voters{cluster=\"etcd\"}) > 2) / 2) + 1"
        for: 30m
        labels:
          severity: "critical"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} stops if one more member fails"
          description: "To bring the others back: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdnosparevoter"
      - alert: EtcdLearnerNotPromoted
        expr: "max by (cluster) (etcd_status_learner_age_seconds{cluster=\"etcd\"}) > 30 * 60"
        labels:
          severity: "warning"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} has had a learner for {{ $value | humanizeDuration }}"
          description: "It has no vote, so it does not protect the cluster. To promote it: ansible-playbook -i hosts.yml quorum.etcd.etcd -l {{ $labels.cluster }} -e etcd_init=existing"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdlearnernotpromoted"
      - alert: EtcdMemberUnknown
        expr: "min by (cluster) (etcd_status_members{cluster=\"etcd\"}) > count by (cluster) (label_replace(up{job=\"etcd\", cls=\"etcd\"}, \"cluster\", \"$1\", \"cls\", \"(.*)\"))"
        for: 30m
        labels:
          severity: "warning"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} has a member that is not monitored"
          description: "To see which one the inventory lacks: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdmemberunknown"
      - alert: EtcdCertificateDue
        expr: "min by (cluster, member, kind) (etcd_status_certificate_expiry_timestamp_seconds{cluster=\"etcd\"}) - time() < (30 - 1) * 86400"
        for: 1h
        labels:
          severity: "warning"
        annotations:
          summary: "The {{ $labels.kind }} certificate of etcd member {{ $labels.member }} expires in {{ $value | humanizeDuration }}"
          description: "To renew it, without a restart: ansible-playbook -i hosts.yml quorum.etcd.etcd -l {{ $labels.cluster }} -t etcd_cert"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdcertificatedue"
      - alert: EtcdCertificateExpires
        expr: "min by (cluster, member, kind) (etcd_status_certificate_expiry_timestamp_seconds{cluster=\"etcd\"}) - time() < 7 * 86400"
        labels:
          severity: "critical"
        annotations:
          summary: "The {{ $labels.kind }} certificate of etcd member {{ $labels.member }} expires in {{ $value | humanizeDuration }}"
          description: "To renew it, without a restart: ansible-playbook -i hosts.yml quorum.etcd.etcd -l {{ $labels.cluster }} -t etcd_cert"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdcertificateexpires"
      - alert: EtcdCaExpires
        expr: "min by (cluster, kind) (etcd_status_ca_expiry_timestamp_seconds{cluster=\"etcd\"}) - time() < 89 * 86400"
        labels:
          severity: "warning"
        annotations:
          summary: "The CA of etcd cluster {{ $labels.cluster }} expires in {{ $value | humanizeDuration }}"
          description: "To renew it: ansible-playbook -i hosts.yml quorum.etcd.etcd -e etcd_force=renew_ca"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdcaexpires"
      - alert: EtcdDiskFull
        expr: "min by (cluster, member, directory) (etcd_status_disk_free_bytes{cluster=\"etcd\"}) < 128 * 1e6"
        for: 2m
        labels:
          severity: "critical"
        annotations:
          summary: "The disk of etcd member {{ $labels.member }} has only {{ $value | humanize }}B free"
          description: "etcd exits when it cannot write. To see how much to free: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddiskfull"
      - alert: EtcdDiskTooSmall
        expr: "max by (cluster, member) (etcd_status_defrag_lacking_bytes{cluster=\"etcd\"}) > 0"
        for: 1h
        labels:
          severity: "warning"
        annotations:
          summary: "The disk of etcd member {{ $labels.member }} lacks {{ $value | humanize }}B for a defragmentation"
          description: "To see where to free it: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcddisktoosmall"
      - alert: EtcdRestartPending
        expr: "max by (cluster, member) (etcd_status_restart_pending{cluster=\"etcd\"}) == 1"
        for: 1d
        labels:
          severity: "info"
        annotations:
          summary: "etcd member {{ $labels.member }} runs with older settings than those in its files"
          description: "To restart the members that need it, one by one: ansible-playbook -i hosts.yml quorum.etcd.etcd -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrestartpending"
      - alert: EtcdUnitDisabled
        expr: "min by (cluster, member) (etcd_status_starts_at_boot{cluster=\"etcd\"}) == 0"
        for: 1h
        labels:
          severity: "warning"
        annotations:
          summary: "etcd member {{ $labels.member }} would not start after a boot"
          description: "To enable its unit: ansible-playbook -i hosts.yml quorum.etcd.etcd -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdunitdisabled"
      - alert: EtcdTimerStopped
        expr: "min by (cluster, member, timer) (etcd_status_timer_ready{cluster=\"etcd\"}) == 0"
        for: 1h
        labels:
          severity: "warning"
        annotations:
          summary: "The job etcd-{{ $labels.timer }} will not run on etcd member {{ $labels.member }}"
          description: "To see why, and the command that repairs it: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdtimerstopped"
      - alert: EtcdRecorderFails
        expr: "min by (cluster, member) (etcd_status_recorder_recording{cluster=\"etcd\"}) == 0 and on (cluster, member) etcd_status_serving{cluster=\"etcd\"} == 1"
        for: 15m
        labels:
          severity: "warning"
        annotations:
          summary: "etcd member {{ $labels.member }} does not record its changes"
          description: "To see why, and the next step: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrecorderfails"
      - alert: EtcdRecorderBehind
        expr: "max by (cluster, member) (etcd_status_recorder_lag_seconds{cluster=\"etcd\"}) > 60 and on (cluster, member) etcd_status_recorder_recording{cluster=\"etcd\"} == 1"
        for: 10m
        labels:
          severity: "warning"
        annotations:
          summary: "The recording on etcd member {{ $labels.member }} is {{ $value | humanizeDuration }} behind"
          description: "To see why, and the next step: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrecorderbehind"
      - alert: EtcdRecordingCopyBehind
        expr: "max by (cluster, destination) (etcd_status_recorder_copy_lag_seconds{cluster=\"etcd\"}) > 5 * 60"
        for: 10m
        labels:
          severity: "warning"
        annotations:
          summary: "The recording of etcd cluster {{ $labels.cluster }} does not arrive in {{ $labels.destination }}"
          description: "To see why, and the next step: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrecordingcopybehind"
      - alert: EtcdRecordingGap
        expr: "(min by (cluster) (etcd_status_recorder_unbroken_timestamp_seconds{cluster=\"etcd\"}) > time() - 24 * 3600) > (max by (cluster) (etcd_status_recorder_gap_timestamp_seconds{cluster=\"etcd\"}) > 0)"
        for: 10m
        labels:
          severity: "warning"
        annotations:
          summary: "The recording of etcd cluster {{ $labels.cluster }} has a gap on all members"
          description: "To see which times can be restored: ansible-playbook -i hosts.yml quorum.etcd.etcd_backup -l {{ $labels.cluster }} -t etcd_list"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrecordinggap"
      - alert: EtcdRecordingShortened
        expr: "max by (cluster, member) (etcd_status_recorder_shortened{cluster=\"etcd\"}) == 1"
        labels:
          severity: "warning"
        annotations:
          summary: "etcd member {{ $labels.member }} has no room for all of etcd_recording_keep"
          description: "To see how far back its recording reaches: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdrecordingshortened"
      - alert: EtcdReleaseInsecure
        expr: "max by (cluster) (etcd_status_advisories{cluster=\"etcd\"}) > 0"
        for: 1d
        labels:
          severity: "info"
        annotations:
          summary: "etcd cluster {{ $labels.cluster }} runs a release with {{ $value }} known security problems"
          description: "To see the command that upgrades it: ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}"
          runbook_url: "https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html#etcdreleaseinsecure"
