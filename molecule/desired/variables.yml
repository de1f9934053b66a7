---
# Each variable of the roles is in one of these lists. testbed/plans/tests/recorded/desired.rs checks that.

# Another value, in this order. The status names `finding`, or else the variable.
walked:
  etcd_backup_schedule: {value: 2198-01-01 UTC}
  etcd_backup_dir: {value: /srv/own snapshots}
  etcd_backup_keep: {value: 30}
  etcd_backup_keep_days: {value: 14d}
  etcd_backup_copy_to: {value: [{path: /srv, anywhere: true}], finding: the inventory in etcd_backup_copy_to}
  etcd_backup_credentials: {value: [{access_key_id: Key.Id, secret_access_key: Secret.Key}], finding: backup-credentials.json}
  etcd_backup_metrics_dir: {value: /var/lib/prometheus/node-exporter}
  etcd_backup_timeout: {value: 700}
  etcd_backup_window: {value: 2}
  etcd_drill_schedule: {value: 2198-01-01 UTC}
  etcd_recording: {value: true, finding: the recorder}
  etcd_recording_keep: {value: 36h}
  etcd_defrag_schedule: {value: 2198-01-01 UTC}
  etcd_defrag_percent: {value: 60}
  etcd_defrag_megabytes: {value: 200}
  etcd_autopilot: {value: observe}
  etcd_notify: {value: [{url: "http://127.0.0.1:1/messages", format: json}], finding: autopilot-receivers.json}
  etcd_heartbeat_url: {value: "http://127.0.0.1:1/heartbeat", finding: autopilot-receivers.json}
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
  etcd_hold_packages: {value: false, finding: 00-quorum-etcd}
  etcd_binary: {value: /usr/bin/etcd, finding: backup.json}
  etcd_port: {value: 2479, finding: listen-client-urls}
  etcd_cert_names: {value: [etcd.example.invalid], finding: a new certificate}
  etcd_roles: {value: [{name: app, permissions: [{permission: read, key: /app/, prefix: true}]}], finding: "would change users, roles"}
  etcd_users: {value: [{name: app, password: App.Secret, roles: [app]}], finding: "would change users, roles"}
  etcd_monitoring: {value: false}

# The scenario desired_members applies these, in this order. Beside `value` and `finding`, an entry has
#
#   host     the number of the only host that gets the value
#   row      what check mode has in its table of steps
#   with     instead of all else, the variable whose entry sets this one too
#
# and `set`, `prepare` and `proves` as in shared/case.yml, with the functions of desired_members/helpers.yml.
walked_members:
  # It acts at an installation. So the second host gets a cluster of its own, which the next entry removes.
  etcd_packages:
    value: [etcd-server]
    set: {etcd_tls: false, etcd_authentication: false}
    prepare: members 2
    finding: does not exist yet
    row: install etcd
    proves: |
      test "$(on etcd-2 apt-mark showmanual 'etcd-*')" = etcd-server
      # Later checks need etcdctl.
      on etcd-2 apt-get --yes install etcd-client
  etcd_install_method:
    value: archive
    set: {etcd_archive: "{{ mine }}/etcd.tar.gz"}
    prepare: |
      {{ shared }}/play {{ bed }} etcd-rm.yml --skip-tags etcd_pause
      members 1
      tar --create --transform 's,^3.5,etcd-v3.5-linux,' --directory ${QUORUM_ETCD_CACHE:-/var/cache/quorum.etcd}/etcd --dereference 3.5 |
        gzip --fast >{{ mine }}/etcd.tar.gz
    finding: does not exist yet
    row: install etcd
    proves: on etcd-1 sh -c 'readlink /proc/$(systemctl show --value -p MainPID etcd)/exe' | grep ^/opt/etcd/
  etcd_archive: {with: etcd_install_method}
  etcd_tls:
    value: true
    set: {etcd_plain_clients: true}
    finding: move to TLS
    row: move to TLS
    proves: |
      etcdctl etcd-1 member list | grep https://{{ addresses[0] }}:2380
      on etcd-1 etcdctl --endpoints http://{{ addresses[0] }}:2379 get key
  etcd_plain_clients:
    value: false
    finding: listen-client-urls
    row: listen-client-urls
    proves: if on etcd-1 etcdctl --endpoints http://{{ addresses[0] }}:2379 --command-timeout 2s get key; then false; fi
  etcd_authentication:
    value: true
    finding: would enable authentication
    row: enable authentication add role root
    proves: etcdctl etcd-1 auth status | grep 'Status. true'
  etcd_root_password:
    value: Another.Secret
    set: {etcd_root_password_previous: Etcd.Root}
    finding: set the password of root
    row: set the password of root
    proves: |
      on etcd-1 env ETCDCTL_CACERT=/etc/etcd/ca.crt ETCDCTL_CERT=/etc/etcd/server.crt ETCDCTL_KEY=/etc/etcd/server.key \
        etcdctl --endpoints https://127.0.0.1:2379 --dial-timeout 15s --user root:Another.Secret user list
  etcd_seq:
    value: 7
    host: 1
    set: {etcd_root_password_previous: null}
    finding: (name, initial-cluster)
    row: (name, initial-cluster)
    proves: etcdctl etcd-1 member list | grep 'started, etcd-7,'
  etcd_name:
    value: etcd-1
    host: 1
    finding: (name, initial-cluster)
    row: (name, initial-cluster)
    proves: etcdctl etcd-1 member list | grep 'started, etcd-1,'
  etcd_listen_address:
    value: 0.0.0.0
    host: 1
    finding: listen-client-urls
    row: listen-client-urls
    proves: on etcd-1 ss -Hltn | grep -E '(\*|0.0.0.0):2379'
  # It acts at the next issue, which a further name causes.
  etcd_cert_validity:
    value: 100d
    set: {etcd_cert_names: [one.example.invalid]}
    finding: a new certificate
    row: issue its certificate
    proves: |
      served 2379 -checkend $((99 * 86400))
      if served 2379 -checkend $((101 * 86400)); then false; fi
  etcd_cert_renew_before:
    value: 200d
    set: {etcd_cert_validity: 1000d}
    finding: a new certificate
    row: issue its certificate
    proves: served 2379 -checkend $((999 * 86400))
  # The same issuer, and a further CA to trust. Another issuer takes two runs by design.
  etcd_pki_dir:
    value: "{{ mine }}/pki"
    prepare: |
      cp -a {{ bed_dir }}/files/pki {{ mine }}
      ca {{ mine }}/peers
      cat {{ mine }}/peers/ca/ca.crt >>{{ mine }}/pki/ca/ca.crt
    finding: a new certificate
    row: changes of certificate authority
    proves: on etcd-1 cat /run/etcd/ca.crt | cmp - {{ mine }}/pki/ca/ca.crt
  etcd_consumers:
    value:
      - name: app
        hosts: ["{{ addresses[0] }}"]
        user: {password: App.Secret, readwrite: [/app/]}
        certificate: {directory: /srv/app}
        endpoints: {format: list, path: /srv/endpoints}
    finding: application app
    row: update app
    proves: |
      on etcd-1 grep {{ addresses[0] }}:2379 /srv/endpoints
      etcdctl etcd-1 role get app | grep /app/
  # It acts at the next issue too.
  etcd_cert_command:
    value: >-
      openssl x509 -req -CA {{ mine }}/pki/ca/ca.crt -CAkey {{ mine }}/pki/ca/ca.key -days 2000 -copy_extensions copy -set_serial 0x1234
    set: {etcd_cert_method: command, etcd_ca_file: "{{ mine }}/pki/ca/ca.crt", etcd_cert_names: [two.example.invalid], etcd_consumers: []}
    prepare: etcdctl etcd-1 user delete app-00001; etcdctl etcd-1 role delete app
    finding: a new certificate
    row: issue its certificate
    proves: served 2379 -serial | grep -x serial=1234
  etcd_cert_method:
    value: files
    set:
      etcd_cert_file: "{{ mine }}/copied.crt"
      etcd_key_file: "{{ mine }}/copied.key"
      etcd_cert_command: null
      etcd_cert_names: []
      etcd_config_extra: {max-wals: 6, bcrypt-cost: 4, peer-transport-security: {allowed-hostname: []}}
    prepare: issue copied {{ mine }}/pki
    finding: a new certificate
    row: copy its certificate
    proves: served 2379 -subject | grep copied
  etcd_cert_file: {with: etcd_cert_method}
  etcd_key_file: {with: etcd_cert_method}
  etcd_ca_file:
    value: "{{ bed_dir }}/files/pki/ca/ca.crt"
    finding: a new certificate
    row: changes of certificate authority
    proves: on etcd-1 cat /run/etcd/ca.crt | cmp - {{ bed_dir }}/files/pki/ca/ca.crt
  etcd_cert_remote_src:
    value: true
    set: {etcd_cert_file: /srv/copied.crt, etcd_key_file: /srv/copied.key, etcd_ca_file: /srv/ca.crt}
    prepare: upload {{ mine }}/copied.{crt,key} {{ bed_dir }}/files/pki/ca/ca.crt
    finding: a new certificate
    row: copy its certificate
    proves: test "$(on etcd-1 readlink /etc/etcd/server.{crt,key} | xargs)" = '/srv/copied.crt /srv/copied.key'
  # The same issuer again, and the further CA only for peers.
  etcd_peer_cert_file:
    value: /srv/peer.crt
    set: {etcd_peer_key_file: /srv/peer.key, etcd_peer_ca_file: /srv/peers.crt}
    prepare: |
      issue peer {{ mine }}/pki
      cp {{ mine }}/pki/ca/ca.crt {{ mine }}/peers.crt
      upload {{ mine }}/{peer.crt,peer.key,peers.crt}
    finding: peer-transport-security
    row: peer-transport-security
    proves: |
      served 2380 -subject | grep peer
      on etcd-1 cmp /etc/etcd/peer-ca.crt /srv/peers.crt
  etcd_peer_key_file: {with: etcd_peer_cert_file}
  etcd_peer_ca_file: {with: etcd_peer_cert_file}
  etcd_client_cert_file:
    value: /srv/client.crt
    set: {etcd_client_key_file: /srv/client.key}
    prepare: |
      issue client {{ mine }}/pki
      upload {{ mine }}/client.{crt,key}
    finding: etcdctl.sh
    row: etcdctl.sh
    proves: |
      test "$(on etcd-1 bash -lc 'echo $ETCDCTL_CERT $ETCDCTL_KEY')" = '/srv/client.crt /srv/client.key'
      etcdctl etcd-1 user list
  etcd_client_key_file: {with: etcd_client_cert_file}
  # Monitoring is set up with other files first, so that these three are the only difference.
  etcd_monitor_cert_file:
    value: /srv/monitor.crt
    set:
      etcd_monitor_key_file: /srv/monitor.key
      etcd_monitor_ca_file: /srv/monitor-ca.crt
      etcd_monitoring: true
      etcd_backup_metrics_dir: /srv
      etcd_node_exporter_port: 0
    prepare: |
      {{ shared }}/play {{ bed }} etcd.yml -e 'etcd_monitor_cert_file=/old.crt etcd_monitor_key_file=/old.key etcd_monitor_ca_file=/old-ca.crt'
    finding: prometheus.yml
    row: update monitoring
    proves: for file in .crt .key -ca.crt; do grep /srv/monitor$file {{ bed_dir }}/files/monitoring/prometheus.yml; done
  etcd_monitor_key_file: {with: etcd_monitor_cert_file}
  etcd_monitor_ca_file: {with: etcd_monitor_cert_file}
  # Before hosts join, the first member returns to the certificates that runs issue. One run has to restrict its peer port too.
  etcd_learner:
    value: false
    host: 3
    set: {etcd_version: "3.5", etcd_monitoring: false, etcd_init: existing}
    prepare: |
      rm -f {{ bed_dir }}/group_vars/etcd/etcd_{*_file,cert_*,pki_dir}.yml
      echo 'etcd_config_extra: {max-wals: 6, bcrypt-cost: 4}' >{{ bed_dir }}/group_vars/etcd/etcd_config_extra.yml
      {{ shared }}/play {{ bed }} etcd.yml
      on etcd-1 grep quorum-peer-etcd /run/etcd/etcd.conf
      members 1 2
      {{ shared }}/play {{ bed }} etcd.yml
      members 1 2 3
      printf 'etcd_learner: true\n' >{{ bed_dir }}/host_vars/{{ addresses[2] }}/joining.yml
      {{ shared }}/play {{ bed }} etcd.yml
      rm {{ bed_dir }}/host_vars/{{ addresses[2] }}/joining.yml
      etcdctl etcd-1 member list | grep 'etcd-3, .*, true$'
    finding: is still a learner
    row: promote its member
    proves: etcdctl etcd-1 member list | grep 'etcd-3, .*, false$'
  # The firewall lets everything pass, so that the missing rules are the only difference.
  etcd_firewall:
    value: true
    host: 3
    prepare: on etcd-3 sh -ec 'ufw default allow incoming; ufw --force enable'
    finding: add rules to its firewall
    row: add rules to its firewall
    proves: on etcd-3 ufw status | grep '2380.*{{ addresses[0] }}.*quorum.etcd'

# No run applies these by itself: the status, check mode and the run all print `finding`. The status does not print `omits`.
# The value is then taken back, unless `advice` matches a command of the refusal. After that command on the first host, one run applies it.
refused:
  etcd_data: {value: /srv/data, finding: has changed from /data/etcd to /srv/data, omits: [may be lost]}
  etcd_version: {value: "3.6", finding: etcd_version asks for 3.6}
  etcd_cluster: {value: other, finding: etcd_cluster is other}
  etcd_peer_port:
    value: 2480
    host: 3
    finding: member update
    advice: &update etcdctl member update \w+ --peer-urls[= ]https://[\d.]+:\d+
    proves: on etcd-3 ss -Hltn | grep {{ addresses[2] }}:2480
  etcd_address:
    value: "{{ network }}.113"
    host: 3
    prepare: on etcd-3 ip address replace {{ network }}.113/24 dev eth0
    finding: member update
    advice: *update
    proves: etcdctl etcd-1 member list | grep https://{{ network }}.113:2379
  etcd_peer_address:
    value: "{{ addresses[2] }}"
    host: 3
    finding: member update
    advice: *update
    proves: on etcd-3 ss -Hltn | grep {{ addresses[2] }}:2480

# These steer a run, or name a place on the controller.
of_a_run:
  [
    etcd_init, etcd_preflight, etcd_clean, etcd_root_password_previous, etcd_timeout, etcd_force, etcd_safeguard, etcd_leader_prefer,
    etcd_backup_identity, etcd_backup_max_size, etcd_fetch_dir, etcd_monitor_dir, etcd_snapshot, etcd_snapshot_cluster_id,
    etcd_host_pattern, etcd_restore_key, etcd_restore_object, etcd_restore_until,
    etcd_restore_bump, etcd_restore_prefix, etcd_restore_revision, etcd_restore_overwrite, etcd_restore_delete, etcd_restore_show_values,
    etcd_restore_dir, etcd_recover_from, etcd_upgrade_path, etcd_upgrade_pause_after, etcd_diagnose_dir, etcd_perf, etcd_perf_load,
    etcd_perf_seconds, etcd_status_format, etcd_status_html, etcd_status_json,
    etcd_status_strict, etcd_rm_data, etcd_rm_pkg, etcd_rm_snapshot,
    etcd_rm_snapshot_dir, etcd_rm_members, etcd_adopt_inventory, etcd_restore_namespace, etcd_usage_since, etcd_usage_top, etcd_usage_dir,
    etcd_kubernetes_workers, etcd_restore_time, etcd_restore_timeline, etcd_history_since, etcd_history_until, etcd_history_limit,
    etcd_zone, etcd_maintain_tasks, etcd_maintain_tasks_after, etcd_reboot_when, etcd_reboot_timeout,
  ]
