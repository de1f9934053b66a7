---
watch: "{{ shared }}/watch {{ bed }}"
units: /etc/systemd/system

creation:
  name: One run creates a cluster that is backed up, defragmented and watched
  prepare: |
    {{ watch }} host
    {{ watch }} exporters
    {{ watch }} servers
  set:
    etcd_backup_schedule: 2199-01-01 UTC
    etcd_backup_window: 1
    etcd_drill_schedule: 2199-01-01 UTC
    etcd_defrag_schedule: 2199-01-01 UTC
    etcd_monitoring: true
    etcd_monitor_interval: 3
  says: [done - install etcd-backup.timer, done - install etcd-drill.timer, done - install etcd-autopilot.timer]
  proves: "{{ watch }} up 6"

by_hand:
  - name: Timers are stopped, disabled, edited and deleted
    prepare: |
      on etcd-1 systemctl stop etcd-backup.timer
      on etcd-2 systemctl disable etcd-autopilot.timer
      on etcd-3 sed -i s/2199/2150/ /etc/etcd/autopilot.json
      on etcd-3 rm {{ units }}/etcd-drill.timer
    findings: [etcd-backup.timer is inactive, etcd-autopilot.timer does not start, in etcd_defrag_schedule, "drill on {{ addresses[2] }} is not installed"]

  - name: Services and settings are edited, damaged and deleted
    prepare: |
      on etcd-1 sed -i /^Nice/d {{ units }}/etcd-drill.service
      on etcd-2 truncate --size 9 /etc/etcd/backup.json
      on etcd-3 rm /etc/etcd/autopilot.json /etc/profile.d/etcdctl.sh
    findings: [etcd-drill.service, /etc/etcd/backup.json, /etc/etcd/autopilot.json, etcdctl.sh]

  - name: The files of members are edited and deleted
    prepare: |
      on etcd-1 sed -i /^LimitNOFILE/d {{ units }}/etcd.service
      on etcd-2 sed -i 's/^log-level.*/log-level: error/' /etc/etcd/etcd.conf
      on etcd-2 chmod 644 /etc/etcd/etcd.pass
      on etcd-3 rm /etc/etcd/etcd.pass /usr/local/bin/quorum-etcd
    findings: ["{{ units }}/etcd.service", etcd.conf (log-level), /etc/etcd/etcd.pass, /usr/local/bin/quorum-etcd]

  - name: The units of members are disabled and stopped, and a certificate is deleted
    prepare: |
      on etcd-1 systemctl disable etcd
      on etcd-2 rm /etc/etcd/server.crt
      on etcd-3 systemctl stop etcd
    findings: [does not start at boot, "a new certificate is due on {{ addresses[1] }}", "on {{ addresses[2] }} does not serve"]

  - name: A target is deleted, and that of a lost member is left
    prepare: on etcd-4 mv /infra/targets/etcd/etcd-3.yml /infra/targets/etcd/etcd-9.yml
    findings: [etcd-3.yml, etcd-9.yml]

steps:
  - name: The hosts have all these values, and the servers no job and no key
    recap: 0
    proves: |
      await {{ watch }} up 0
      no_files 'on etcd-4' '/etc/etcd-monitor /etc/vmalert' -name '*.key' -o -name 'quorum-etcd-*'

  - name: A value that the inventory has lost stays, with a warning
    prepare: rm {{ bed_dir }}/group_vars/etcd/etcd_backup_keep.yml
    recap: 0
    says: ["keeps values that the inventory lacks (etcd_backup_keep: 30)", add them to it]

  - name: A member that has lost its settings gets that value from the others
    prepare: on etcd-2 rm /etc/etcd/backup.json
    says: ["done - update etcd-backup.timer ({{ addresses[1] }})"]
    proves: "on etcd-2 grep -q '\"keep\": 30' /etc/etcd/backup.json"

  - name: So does one that has lost a schedule of defragmentation that the inventory does not name
    prepare: |
      rm {{ bed_dir }}/group_vars/etcd/etcd_defrag_schedule.yml
      on etcd-3 rm /etc/etcd/autopilot.json
    args: [-t, etcd_jobs]
    proves: on etcd-3 grep -q 'defrag_schedule.. .2198' /etc/etcd/autopilot.json

  # Otherwise, systemd would count from that run, and start the job for a time of the new schedule that has passed since.
  - name: A timer with another schedule forgets its last run
    prepare: |
      on etcd-1 sh -c 'printf "[Timer]\nOnActiveSec=1ms\nRandomizedDelaySec=0\nAccuracySec=1ms\n" >>$0' {{ units }}/etcd-drill.timer
      on etcd-1 sh -c 'systemctl daemon-reload && systemctl restart etcd-drill.timer'
      on etcd-1 timeout 60 sh -c 'until systemctl show -p LastTriggerUSec etcd-drill.timer | grep -q 20; do sleep 0.2; done'
    args: [-t, etcd_jobs]
    proves: on etcd-1 sh -c 'systemctl show -p LastTriggerUSec etcd-drill.timer | grep -qx LastTriggerUSec='

  - name: The status names a drop-in with another schedule
    prepare: |
      on etcd-1 sh -c 'mkdir $0 && printf "[Timer]\nOnCalendar=\nOnCalendar=2150-01-01\n" >$0/own.conf' {{ units }}/etcd-backup.timer.d
      on etcd-1 systemctl daemon-reload
    playbook: etcd-status.yml
    says: ["take the times out of {{ units }}/etcd-backup.timer.d/own.conf"]
    unaudited: the drop-in stays for the next step

  - name: Its advice brings the schedule back
    prepare: on etcd-1 sh -c 'systemctl stop etcd-backup.timer && rm -r $0' {{ units }}/etcd-backup.timer.d
    args: [-l, etcd, -t, etcd_jobs]
    proves: on etcd-1 sh -c 'systemctl is-active etcd-backup.timer && systemctl show -p TimersCalendar etcd-backup.timer | grep -v 2150'

  - name: A new directory that takes no copy is a warning
    args: [--check, -e, etcd_backup_copy_to=/mnt/mistyped]
    says: ["backups will fail until etcd_backup_copy_to works: cannot copy to /mnt/mistyped"]

  - name: A new bucket for unencrypted copies is refused
    args: [-e, '{"etcd_backup_copy_to": [{"path": "s3://open/etcd", "endpoint": "http://127.0.0.1:9"}]}']
    fails: true
    leaves: []
    says: [would leave the host unencrypted, age-keygen -o identity.txt, "plain: true"]

  - name: A warning names a new bucket that cannot be listed
    args:
      - --check
      - -e
      - >-
        {"etcd_backup_copy_to": [{"path": "s3://mistyped/etcd", "endpoint": "http://127.0.0.1:9", "plain": true}],
        "etcd_backup_credentials": [{"access_key_id": "own", "secret_access_key": "Own.Secret"}]}
    says: ["backups will fail until etcd_backup_copy_to works", "s3://mistyped"]

  - name: The summary leaves out a job that a host could not apply
    prepare: |
      on etcd-1 sh -c 'mkdir $0 && printf "[Unit]\nRequires=missing.service\n" >$0/own.conf' {{ units }}/etcd-drill.timer.d
      on etcd-1 sh -c 'systemctl stop etcd-drill.timer etcd-backup.timer && systemctl daemon-reload'
    args: [-t, etcd_jobs]
    says: [restore drill of etcd-1 is not as the inventory has it, done - update etcd-backup.timer]
    omits: [done - update etcd-drill.timer]
    restore: on etcd-1 sh -c 'rm -r $0 && systemctl daemon-reload && systemctl start etcd-drill.timer' {{ units }}/etcd-drill.timer.d

  - name: Check mode predicts the jobs of a replaced cluster
    args: [--check, -e, etcd_clean=true, -e, etcd_force=in_use]
    says: [install etcd-backup.timer, "which lacks: etcd_backup_keep: 30; etcd_defrag_schedule"]
    omits: [is not removed]

  - name: The job's own playbook keeps that value too, also on a member that has lost its settings
    prepare: on etcd-2 rm /etc/etcd/backup.json
    playbook: etcd-backup.yml
    args: [-l, etcd, -t, etcd_backup_conf]
    proves: "all grep -q '\"keep\": 30' /etc/etcd/backup.json"

  - name: The default returns when it is named
    playbook: etcd-backup.yml
    args: [-l, etcd, -t, etcd_backup_conf, -e, etcd_backup_keep=24]
    proves: "all grep -q '\"keep\": 24' /etc/etcd/backup.json"

  - name: A play gives each host a value of its own
    prepare: |
      printf '%s\n' '- hosts: etcd' '  gather_facts: false' '  roles: [quorum.etcd.etcd_backup]' >{{ bed_dir }}/own.yml
      printf '  vars: {etcd_backup_keep: "%s{ 40 + etcd_seq }%s"}\n' '{' '}' >>{{ bed_dir }}/own.yml
    playbook: "{{ bed_dir }}/own.yml"
    omits: [DEPRECATION]
    proves: for n in 1 2 3; do on etcd-$n grep -q "keep.. 4$n" /etc/etcd/backup.json; done

  - name: A job that cannot be installed is a warning
    args: [-e, etcd_defrag_schedule=sometimes]
    recap: 0
    says: [cannot be installed or updated, etcd_defrag_schedule is not a valid OnCalendar expression]

  - name: False removes the jobs, and keeps the snapshots
    set: {etcd_backup_schedule: false, etcd_recording: false, etcd_backup_copy_to: [], etcd_autopilot: false}
    prepare: |
      on etcd-1 sh -c 'rm -f $0 && systemctl daemon-reload' {{ units }}/etcd-drill.timer
      on etcd-2 rm -f {{ units }}/etcd-autopilot.timer
    predicted: true
    proves: |
      prints_nothing all systemctl list-units --all --no-legend 'etcd-*.timer'
      no_files all '{{ units }} /etc/etcd /var/lib/prometheus' -name 'etcd[-_]*' -o -name 'backup*' -o -name 'autopilot*'
      test -n "$(all find '/srv/own snapshots' -name '*.db')"

  - name: A member that is removed by its name loses its target
    prepare: members 1 2
    playbook: etcd-rm.yml
    args: [-e, etcd_rm_members=etcd-3, --skip-tags, etcd_pause]
    pending: true
    proves: test "$(on etcd-4 ls /srv/targets | xargs)" = 'etcd-1.yml etcd-2.yml'
