---
# Alerts for the clusters of quorum.etcd. docs/guides/alerts.md has a section for each, with what to check and how to repair it.
# docs/guides/monitoring.md says how to set up the job "etcd" and the metrics of backups, which they need.
#
# Every alert has the label "cluster", which is also the group in the inventory to limit playbooks to. Other clusters of etcd, such as those of
# Kubernetes, have no label "cls", and no alerts here.
groups:
  - name: etcd
    rules:
      - alert: EtcdUnavailable
        # Members without a quorum have no leader, and those that are down report nothing.
        expr: |-
          max by (cls) (etcd_server_has_leader{cls!=""}) == 0
          or max by (cls) (up{job="etcd", cls!=""}) == 0
        for: 1m
        labels: {severity: critical, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd cluster {{ $labels.cls }} does not serve
          description: >-
            No member has a leader. To see what is wrong and what would be repaired:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cls }} --check --diff

      - alert: EtcdMemberDown
        expr: up{job="etcd", cls!=""} == 0 or etcd_server_has_leader{cls!=""} == 0
        for: 5m
        labels: {severity: warning, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd member {{ $labels.ins }} is down
          description: >-
            It does not answer, or the other members do not reach it. To see what is wrong and what would be repaired:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_recover -l {{ $labels.cls }} --check --diff

      - alert: EtcdMemberBehind
        # Compared with the past, because members are not scraped at the same moment.
        expr: |-
          etcd_server_proposals_applied_total{cls!=""}
          < on (cls) group_left () max by (cls) (etcd_server_proposals_committed_total{cls!=""} offset 5m)
        # Longer than the offset: after a restore, the cluster counts from a lower number.
        for: 10m
        labels: {severity: warning, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd member {{ $labels.ins }} is more than 5 minutes behind
          description: >-
            It lacks changes that the cluster has committed. To see how far it is behind:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}

      - alert: EtcdRequestsFail
        # Streams end with an error whenever a client goes away, so only single requests count.
        expr: |-
          sum by (cls) (rate(grpc_server_handled_total{
            cls!="", grpc_service=~"etcdserverpb.+", grpc_type="unary",
            grpc_code=~"DataLoss|DeadlineExceeded|Internal|ResourceExhausted|Unavailable"}[5m]))
          / sum by (cls) (rate(grpc_server_handled_total{cls!="", grpc_service=~"etcdserverpb.+", grpc_type="unary"}[5m]))
          > 0.05
        for: 5m
        labels: {severity: critical, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd cluster {{ $labels.cls }} fails {{ $value | humanizePercentage }} of the requests
          description: >-
            The servers cause these errors, not the clients. To see what the cluster needs:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}

      - alert: EtcdLeaderChanges
        # A restart of all members, one after the other, changes the leader once or twice.
        expr: max by (cls) (increase(etcd_server_leader_changes_seen_total{cls!=""}[30m])) >= 5
        labels: {severity: warning, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd cluster {{ $labels.cls }} changes its leader often
          description: >-
            Writes wait during each change. Usually a disk or the network is too slow. To measure both:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf

      - alert: EtcdDiskSlow
        # A tenth of the default election timeout.
        expr: histogram_quantile(0.99, sum by (cls, ins, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cls!=""}[5m]))) > 0.1
        for: 15m
        labels: {severity: warning, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: The disk of etcd member {{ $labels.ins }} is slow
          description: >-
            One of a hundred synced writes takes {{ $value | humanizeDuration }} or longer. To measure the disks:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }} -t etcd_perf

      - alert: EtcdQuotaNearlyUsed
        expr: max by (cls) (etcd_mvcc_db_total_size_in_bytes{cls!=""} / etcd_server_quota_backend_bytes{cls!=""}) > 0.8
        for: 10m
        labels: {severity: warning, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: The database of etcd cluster {{ $labels.cls }} has {{ $value | humanizePercentage }} of its quota
          description: >-
            At 100 %, etcd refuses writes. To release unused space:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l {{ $labels.cls }}

      - alert: EtcdQuotaUsed
        expr: max by (cls) (etcd_mvcc_db_total_size_in_bytes{cls!=""} / etcd_server_quota_backend_bytes{cls!=""}) > 0.95
        for: 1m
        labels: {severity: critical, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: etcd cluster {{ $labels.cls }} refuses writes, or soon will
          description: >-
            The database has {{ $value | humanizePercentage }} of its quota. To see what to do:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}

      - alert: EtcdDatabaseFragmented
        # The defaults of etcd_defrag_percent and etcd_defrag_megabytes.
        expr: |-
          max by (cls) (
            etcd_mvcc_db_total_size_in_bytes{cls!=""} - etcd_mvcc_db_total_size_in_use_in_bytes{cls!=""} >= 100e6
            and etcd_mvcc_db_total_size_in_use_in_bytes{cls!=""} / etcd_mvcc_db_total_size_in_bytes{cls!=""} <= 0.5
          )
        for: 1h
        labels: {severity: info, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: The database of etcd cluster {{ $labels.cls }} has {{ $value | humanize1024 }}B of unused space
          description: >-
            It counts towards the quota. To release it:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_maintain -l {{ $labels.cls }}

      - alert: EtcdVersionsDiffer
        expr: count by (cls) (count by (cls, server_version) (etcd_server_version{cls!=""})) > 1
        for: 2h
        labels: {severity: info, cluster: '{{ $labels.cls }}'}
        annotations:
          summary: The members of etcd cluster {{ $labels.cls }} have different versions
          description: >-
            An upgrade is not finished. To see which members need it:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cls }}

  - name: etcd-backup
    rules:
      - alert: EtcdBackupOld
        # This fits backups that are taken once a day or more often.
        expr: time() - max by (cluster) (etcd_backup_last_success_timestamp_seconds) > 26 * 3600
        labels: {severity: critical}
        annotations:
          summary: etcd cluster {{ $labels.cluster }} has had no backup for more than a day
          description: >-
            To take one now, and see why the scheduled ones fail:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_backup -l {{ $labels.cluster }}

      - alert: EtcdBackupFails
        expr: etcd_backup_last_run_success == 0
        # So that one failure among hourly backups is no alert.
        for: 90m
        labels: {severity: warning}
        annotations:
          summary: Backups fail on etcd member {{ $labels.member }}
          description: >-
            To see the last error:
            ansible-playbook -i hosts.yml quorum.etcd.etcd_status -l {{ $labels.cluster }}

      - alert: EtcdDrillFails
        expr: etcd_drill_last_run_success == 0
        labels: {severity: warning}
        annotations:
          summary: A backup on etcd member {{ $labels.member }} could not be restored as a test
          description: >-
            journalctl -u etcd-drill on its host has the reason. To test it again there:
            systemctl start etcd-drill

      - alert: EtcdDefragFails
        expr: etcd_defrag_last_run_success == 0
        # The service tries three times within 20 minutes.
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The scheduled defragmentation fails on etcd member {{ $labels.member }}
          description: >-
            journalctl -u etcd-defrag on its host has the reason. To try it again there:
            systemctl start etcd-defrag
