---
watch: "{{ shared }}/watch {{ bed }}"
config: /etc/prometheus/prometheus.yml
# The last try shows what is missing.
complete: |
  {{ watch }} export
  pause=2 patience=120 await {{ watch }} complete || {{ watch }} complete
  {{ watch }} silent

steps:
  - name: A cluster with all its jobs
    prepare: |
      {{ watch }} host
      all mkdir /srv/copies
      {{ root }}/testbed/etcd/archives {{ bed_dir }}/releases
      on etcd-4 cat {{ config }} >{{ bed_dir }}/own-config
    set:
      etcd_monitor_interval: 3
      etcd_monitor_hash_interval: 1
      etcd_backup_copy_to: [{path: /srv/copies, anywhere: true}]
      etcd_recording: true
      etcd_defrag_schedule: '2199-01-01'
      etcd_archive: "{{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"

  - name: Members without node_exporter, and a monitoring host without a server, are refused
    playbook: etcd-monitor.yml
    fails: true
    refuses: [node_exporter_missing, server_missing]
    leaves: []
    says: [no node_exporter runs, apt install prometheus-node-exporter, install Prometheus or VictoriaMetrics]

  - name: A configuration that the server would reject is refused
    prepare: |
      {{ watch }} exporters
      {{ watch }} servers
      on etcd-4 sh -c 'echo "mistyped: 1" >>{{ config }}'
    playbook: etcd-monitor.yml
    fails: true
    refuses: [server_configuration, server_missing]
    leaves: []
    says: [prometheus.service would reject its configuration, field mistyped not found]
    restore: on etcd-4 sed -i /^mistyped/d {{ config }}

  - name: One run sets everything up, and keeps the user's configuration
    playbook: etcd-monitor.yml
    predicted: true
    says:
      - "prometheus.service watches etcd: 6 targets are up, 47 alerts are loaded"
      - "victoria-metrics.service watches etcd: 6 targets are up"
      - "vmalert.service watches etcd: 47 alerts are loaded"
    proves: |
      on etcd-4 sed '/# BEGIN quorum/,/# END quorum/d' {{ config }} | cmp - {{ bed_dir }}/own-config
      # The job also finds the node_exporter of a member with IPv6. promtool scrapes nothing.
      echo '[{targets: ["[::1]:2379"], labels: {cls: etcd}}]' | on etcd-4 tee /srv/ipv6.yml
      on etcd-4 sed 's,/[a-z/]*/etcd/\*.yml,/srv/ipv6.yml,' {{ config }} | on etcd-4 tee /srv/ipv6-config.yml
      finds_ipv6() { on etcd-4 promtool check service-discovery --timeout=2s /srv/ipv6-config.yml quorum-etcd/etcd/etcd-node | grep -F '[::1]:9100'; }
      await finds_ipv6

  - name: A copy of the controller's files with another CA is refused
    in_test_all: the tests of the refusal foreign_ca
    prepare: ca {{ bed_dir }}/stale
    playbook: etcd-monitor.yml
    args: [-e, "etcd_pki_dir={{ bed_dir }}/stale"]
    fails: true
    refuses: [foreign_ca]
    recap: 0
    says: [its members would reject the monitoring servers]

  - name: A second run changes nothing
    in_test_all: check mode in the last audit
    playbook: etcd-monitor.yml
    leaves: []
    recap: 0

  - name: With etcd 3.5, all metrics exist, and all panels have data
    prepare: |
      setting etcd_backup_metrics_dir /var/lib/prometheus/node-exporter
      {{ shared }}/play {{ bed }} etcd-maintain.yml -t etcd_maintain_conf
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_drill"]
    proves: |
      all systemctl start etcd-autopilot etcd-drill
      # The time of the defragmentation has come.
      all sh -c 'sed -i "s/\"due_at\": [0-9]*/\"due_at\": $(date +%s)/" /var/lib/etcd-autopilot/memory.json'
      await all grep -q '^etcd_recorder_recording.* 1$' /var/lib/prometheus/node-exporter/etcd_recorder.prom
      {{ complete }}

  - name: A rolling restart fires nothing
    in_test_all: the tests of the alerts
    set: {etcd_heartbeat_interval: 110}
    says: [done - write its files, done - restart in wave 3]
    proves: "{{ watch }} silent"

  - name: Nor does a reboot of all hosts
    in_test_all: the tests of the alerts, and the reboots of the scenario consumers
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    recap: 3
    proves: "{{ watch }} silent"

  - name: Nor does the upgrade to 3.6, which has the same metrics
    in_test_all: the metrics of 3.5, and the scenario upgrade
    set: {etcd_install_method: archive, etcd_version: '3.6'}
    playbook: etcd-upgrade.yml
    proves: "{{ complete }}"

  - name: Nor that to 3.7
    in_test_all: the metrics of 3.5, and the scenario upgrade
    set: {etcd_version: '3.7'}
    playbook: etcd-upgrade.yml
    args: [-e, etcd_force=release]
    proves: "{{ complete }}"

  - name: A member that leaves takes its targets and its metrics with it
    in_test_all: the test one_host_removes_all_scrape_targets
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[2] }}", --skip-tags, etcd_pause]
    # The files of the others list it until the next run.
    pending: true
    proves: |
      members 1 2
      await {{ watch }} up 4
      no_files 'on etcd-3' '/var/lib/prometheus /etc/systemd/system' -name 'etcd*'

  - name: A member that joins gets both
    in_test_all: the scenario lifecycle, for the other jobs
    prepare: members 1 2 3
    args: [-l, "{{ addresses[2] }}", -e, etcd_init=existing]
    proves: |
      await {{ watch }} up 6
      patience=120 await on etcd-3 grep -q 'etcd_status_serving{cluster="etcd",member="etcd-3"} 1' /var/lib/prometheus/node-exporter/etcd_status.prom

  - name: Without the group infra, the files are on the controller, and work in any directory
    in_test_all: the test without_monitoring_hosts_the_controller_gets_their_files
    prepare: sed -i /^infra:/d {{ bed_dir }}/inventory.yml
    playbook: etcd-monitor.yml
    leaves: []
    proves: |
      tar --create --directory {{ bed_dir }}/files monitoring | on etcd-4 tar --extract --directory /srv
      on etcd-4 systemd-run --quiet prometheus --config.file=/srv/monitoring/prometheus.yml --web.listen-address=:9091 --storage.tsdb.path=/srv/tsdb
      scrapes() { on etcd-4 promtool query instant http://127.0.0.1:9091 'sum(up)' | grep -q '=> 6 '; }
      await scrapes
