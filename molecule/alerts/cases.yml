---
watch: "{{ shared }}/watch {{ bed }}"
play: "{{ shared }}/play {{ bed }}"

first:
  - name: A cluster
    prepare: |
      {{ watch }} host
      {{ watch }} exporters
      {{ watch }} servers
    set:
      # The commands of the manual have to end the faults.
      etcd_autopilot: observe
      etcd_monitor_interval: 3
      etcd_monitor_hash_interval: 1
      # The conditions are the usual ones, without their waits.
      etcd_monitor_alerts: >-
        {{ dict(faults | map(attribute='alert') | product([{'for': 0}])) | combine({'EtcdLearnerNotPromoted': {'threshold': 0}}) }}

  - name: Its monitoring
    playbook: etcd-monitor.yml

faults:
  - alert: EtcdBackupMissing
    name: backups were never set up
    cause: ':'

  - alert: EtcdTimerStopped
    name: their timer is disabled
    cause: on etcd-2 systemctl disable --now etcd-backup.timer

  - alert: EtcdMetricsStale
    name: the autopilot is stopped
    cause: on etcd-2 sh -c 'systemctl stop etcd-autopilot.timer etcd-autopilot.service; rm /var/lib/prometheus/node-exporter/etcd_status.prom'

  - alert: EtcdMemberDown
    name: a member is stopped
    cause: on etcd-3 systemctl stop etcd

  - alert: EtcdUnavailable
    name: two are stopped
    cause: for host in etcd-2 etcd-3; do on $host systemctl stop etcd; done

  - alert: EtcdAlarm
    name: NOSPACE, after all members have restarted
    cause: |
      on etcd-1 bash -lc 'head --bytes=900000 /dev/zero | tr "\0" x | etcdctl put big'
      on etcd-1 sh -c 'sed -i.kept "s/^quota-backend-bytes: .*/quota-backend-bytes: 500000/" /etc/etcd/etcd.conf; systemctl restart etcd'
      alarmed() { own etcd-1 put small value || :; etcdctl etcd-2 alarm list | grep -q NOSPACE; }
      await alarmed
      on etcd-1 mv /etc/etcd/etcd.conf.kept /etc/etcd/etcd.conf
      all systemctl restart etcd

  - alert: EtcdDataDiffers
    name: a byte of one database changes
    cause: |
      etcdctl etcd-1 put /odd AAAAneedleAAAA
      own etcd-2 get /odd
      on etcd-2 sh -c 'systemctl stop etcd; f=/data/etcd/member/snap/db
        for at in $(grep -abo AAAAneedleAAAA $f | cut -d: -f1); do printf B | dd of=$f bs=1 seek=$at conv=notrunc; done
        systemctl start etcd'

  - alert: EtcdLoginsUnsafe
    name: authentication is disabled
    cause: etcdctl etcd-1 auth disable

  - alert: EtcdCertificateExpires
    name: a certificate has two days left
    cause: |
      cd {{ bed_dir }}
      on etcd-2 cat /etc/etcd/server.crt /etc/etcd/server.key >member.pem
      openssl x509 -x509toreq -in member.pem -signkey member.pem -copy_extensions copyall |
        openssl x509 -req -copy_extensions copyall -CA files/pki/ca/ca.crt -CAkey files/pki/ca/ca.key -days 2 -set_serial 7 -out short.crt
      on etcd-2 sh -c 'cat >/etc/etcd/server.crt' <short.crt

  - alert: EtcdLearnerNotPromoted
    name: a join ends after its first step
    cause: |
      {{ play }} etcd-rm.yml -l {{ addresses[2] }} --skip-tags etcd_pause
      await etcdctl etcd-1 member add etcd-3 --learner --peer-urls https://{{ addresses[2] }}:2380

  - alert: EtcdRestartPending
    name: only the files are written
    cause: |
      setting etcd_heartbeat_interval 110
      {{ play }} etcd.yml -t etcd_conf

  - alert: EtcdUnitDisabled
    name: the unit of a member is disabled
    cause: on etcd-1 systemctl disable etcd

last:
  - name: The servers follow a rotation of the CA
    args: [-t, etcd_ca_rotate]
    # All members have restarted with only the new CA, so each connection is a new one.
    proves: |
      all cat /etc/etcd/ca.crt | sort -u | cmp - <(on etcd-4 sh -c 'cat /etc/etcd-monitor/certificates/*/etcd/ca.crt' | sort -u)
      sleep 7
      await {{ watch }} up 6

  - name: A monitoring host that is down does not stop a run
    prepare: |
      {{ testbed }} cut {{ bed }} etcd-4
    restore: "{{ testbed }} reconnect {{ bed }} etcd-4"
    recap: 0

  - name: A target that is down fails the run
    prepare: on etcd-4 ip route add unreachable {{ addresses[1] }}; sleep 7
    restore: on etcd-4 ip route del unreachable {{ addresses[1] }}
    playbook: etcd-monitor.yml
    args: [-e, etcd_timeout=5]
    fails: true
    refuses: [unreachable]
    says: [member etcd-2 is down, node_exporter of etcd-2 is down]

  - name: The servers get their files while the host of a member is down
    prepare: |
      on etcd-4 sh -c 'rm /etc/etcd-monitor/rules/*.yml'
      {{ testbed }} cut {{ bed }} etcd-2
      rm -f {{ bed_dir }}/connections/*
    restore: "{{ testbed }} reconnect {{ bed }} etcd-2"
    playbook: etcd-monitor.yml
    args: [-t, etcd_monitor_conf, -e, etcd_timeout=20]
    fails: true
    refuses: [unreachable]
    says: [member etcd-2 is down]
    proves: |
      on etcd-4 grep -rq EtcdAlarm /etc/etcd-monitor/rules
      await {{ watch }} up 6

  - name: A run that was killed before the reload is finished by the next one
    prepare: |
      on etcd-4 sh -c 'cd /etc/etcd-monitor; sed -i s/EtcdAlarm/Other/ rules/*.yml; systemctl reload prometheus; sleep 2
        sed -i s/Other/EtcdAlarm/ rules/*.yml; touch .reload-prometheus'
    playbook: etcd-monitor.yml
    recap: 1
