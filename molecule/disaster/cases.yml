---
snapshot: [-e, "etcd_snapshot={{ bed_dir }}/it.db", --skip-tags, etcd_pause]
rollback: [-t, etcd_rollback, --skip-tags, etcd_pause]
# The audit expects exactly the writes in the ledger.
as_in_the_snapshot: cp {{ bed_dir }}/it.ledger {{ bed_dir }}/etcd.ledger

steps:
  - name: The cluster is created, with a disk for one member's data, and a directory for another one's WAL
    prepare: |
      on etcd-3 install -d -o etcd -g etcd -m 700 /data/log
      mkdir -p {{ bed_dir }}/host_vars
      echo 'etcd_config_extra: {wal-dir: /data/log/wal, bcrypt-cost: 4}' >{{ bed_dir }}/host_vars/{{ addresses[2] }}.yml
      # The mount is gone after a boot.
      on etcd-1 sh -c 'mkdir /disk /data; mount --bind /disk /data'
      # systemd has loaded the unit of a package, which is stopped but still enabled.
      on etcd-2 sh -ec 'cd /lib/systemd/system
        test -e etcd.service || printf "%s\n" "[Service]" ExecStart=/bin/false "[Install]" WantedBy=multi-user.target >etcd.service
        systemctl enable etcd'

  - name: A schedule that systemd cannot parse
    in_test_all: the tests of schedules in etcd-files
    playbook: etcd-backup.yml
    args: [-e, 'etcd_backup_schedule="every day"']
    fails: true
    refuses: [invalid_variable]
    leaves: []
    says: [Nothing was changed, etcd_backup_schedule is not a valid OnCalendar expression, every day, systemd.time(7)]

  - name: Backups are installed, and one is taken
    # The next snapshot has these writes: the audit starts the services before it writes.
    prepare: cp {{ bed_dir }}/etcd.ledger {{ bed_dir }}/it.ledger
    # Only the audit starts the service, and each time counts as a backup of its own.
    set: {etcd_backup_schedule: '2199-01-01 00:00 UTC', etcd_backup_window: 3}
    playbook: etcd-backup.yml
    predicted: true
    leaves: [' revision ', etcd-backup, etcd-drill, '/backup.json ']
    alters: [etcd-1 file /etc/etcd/backup.json, etcd-3 file /etc/systemd/system/etcd-backup.timer]
    says: [took /var/backups/etcd/etcd-etcd-]
    # In check mode it is not known which member that will be.
    follows: Take a backup on one member

  - name: The newest snapshot passes a drill, and is fetched
    playbook: etcd-backup.yml
    args: [-t, "etcd_drill,etcd_fetch"]
    leaves: []
    says: [and the restored data matches the snapshot]
    proves: cp {{ bed_dir }}/files/backups/etcd-etcd-*.db {{ bed_dir }}/it.db

  - name: A snapshot with one byte changed
    in_test_all: the tests of the refusal invalid_snapshot
    prepare: |
      cd {{ bed_dir }}
      cp it.db flipped.db
      printf '\377' | dd of=flipped.db bs=1 seek=5000 conv=notrunc
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/flipped.db"]
    fails: true
    refuses: [invalid_snapshot]
    leaves: []
    says: [do not restore from it]

  - name: A host without space for the copy
    in_test_all: the live test missing_space_is_reported_before_any_change
    prepare: on etcd-2 sh -c 'mkdir -p /var/lib/etcd-restore && mount -t tmpfs -o size=4k none /var/lib/etcd-restore'
    restore: on etcd-2 umount /var/lib/etcd-restore
    playbook: etcd-restore.yml
    args: "{{ snapshot }}"
    fails: true
    refuses: [io]
    leaves: []
    says: [cluster etcd is as it was, "{{ addresses[1] }}: not enough space in /var/lib/etcd-restore"]
    omits: [Send the snapshot]

  - name: No other run starts a member
    # The run is killed while the hosts restore.
    prepare: |
      {{ interrupted }}
      all sh -c '{{ waiting_tool }}'
      begun=({{ snapshot | join(' ') }}); slow; killed_inside; noted restoring; fenced; stays_down
    fails: true
    leaves: []
    refuses: [restore_interrupted]
    says: [./etcd-restore.yml -t etcd_rollback]

  - name: A rollback waits for a restore that still runs on a host
    in_test_all: the tests of the refusal restore_running
    playbook: etcd-restore.yml
    args: "{{ rollback }}"
    fails: true
    refuses: [restore_running]
    says: [a restore into it is still running, etcd_snapshot (process]
    proves: "{{ interrupted }}\nnoted returning; fenced; all_data old"

  - name: Then the rollback ends the interrupted restore
    prepare: "{{ interrupted }}\ngo_on"
    playbook: etcd-restore.yml
    args: "{{ rollback }}"
    says: [cluster etcd has its previous data back]

  - name: A snapshot on a host
    # The same command has run before, and a host lost its power while the others replaced their data.
    prepare: |
      {{ interrupted }}
      cp {{ bed_dir }}/etcd.ledger {{ bed_dir }}/previous.ledger
      on etcd-3 sh -c 'cat >/root/it.db' <{{ bed_dir }}/it.db
      tidy; begun=(-e etcd_snapshot={{ addresses[2] }}:/root/it.db --skip-tags etcd_pause)
      slow; killed_inside
      {{ testbed }} power-cut {{ bed }} etcd-2
      {{ testbed }} power-on {{ bed }} etcd-2
      rm -f {{ bed_dir }}/connections/*
      go_on; noted restoring; fenced; data old etcd-2; data new etcd-3; never_mixed
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ addresses[2] }}:/root/it.db", --skip-tags, etcd_pause]
    says: ['cluster etcd is restored: 3 members with equal hashes']
    proves: "{{ interrupted }}\nnothing_sent; {{ as_in_the_snapshot }}"

  - name: The previous data is put back
    playbook: etcd-restore.yml
    args: "{{ rollback }}"
    says: [cluster etcd has its previous data back, the data of the restored cluster is kept]
    proves: |
      cp {{ bed_dir }}/previous.ledger {{ bed_dir }}/etcd.ledger
      # Exactly one backup follows, also within the window of the one whose record has come back.
      snapshots() { all find /var/backups/etcd -name 'etcd-etcd-*.db' | wc -l; }
      before=$(snapshots)
      all sed -i.kept '/"window"/s/3/3600/' /etc/etcd/backup.json
      all systemctl start --no-block etcd-backup
      all systemctl start etcd-backup
      all mv /etc/etcd/backup.json.kept /etc/etcd/backup.json
      [[ $(snapshots) == $((before + 1)) ]]

  - name: Data under a missing mount is not started
    prepare: |
      # An old copy is under the mount point.
      on etcd-1 sh -c 'systemctl stop etcd; umount /data; cp -a /disk/etcd /data/'
      {{ testbed }} power-cut {{ bed }} etcd-1
      {{ testbed }} power-on {{ bed }} etcd-1
      rm -f {{ bed_dir }}/connections/*
      await on etcd-1 sh -c 'journalctl --boot --unit etcd | grep "etcd is not started: /data is not mounted, and this host is member"'
    playbook: etcd-recover.yml
    fails: true
    leaves: []
    says: ["/data of {{ addresses[0] }} should be mounted and is not"]

  - name: The member starts by itself once its disk is mounted
    prepare: |
      on etcd-1 mount --bind /disk /data
      await on etcd-1 systemctl is-active --quiet etcd
      await own etcd-1 get /
    playbook: etcd-recover.yml
    leaves: []
    recap: 0
    says: [no problems found in etcd]

  - name: Of three members, one is damaged and one is unreachable
    prepare: |
      on etcd-2 sh -c 'systemctl stop etcd; yes damage | dd of=$(ls /data/etcd/member/wal/*.wal | head -n 1) bs=1 count=200 conv=notrunc'
      {{ testbed }} power-cut {{ bed }} etcd-3
      rm -f {{ bed_dir }}/connections/*
    playbook: etcd-recover.yml
    args: [--timeout, '10', -e, etcd_timeout=10]
    fails: true
    refuses: [no_quorum]
    unasked: true
    leaves: ['^etcd-2 ']
    says: [cluster etcd has lost its quorum, ./etcd-recover.yml -e etcd_snapshot=FILE, "-e etcd_recover_from={{ addresses[0] }}"]

  - name: One member continues, another one joins it, and the unreachable host is reported
    playbook: etcd-recover.yml
    args: [-e, "etcd_recover_from={{ addresses[0] }}", --timeout, '10', -e, "etcd_force=unreachable,damaged", --skip-tags, etcd_pause]
    fails: true
    says: ["{{ addresses[2] }} cannot be reached over SSH, and is not a member of cluster etcd", "{{ addresses[1] }} keeps the data of member"]
    proves: |
      for host in etcd-1 etcd-2; do
        on $host test ! -e /data/etcd/member/alone
        on $host sh -c '! grep -rq force-new-cluster /etc/etcd /run/etcd && [ ! -e /run/etcd.alone ]'
      done

  - name: A host that comes back with old data joins the new cluster
    prepare: "{{ testbed }} power-on {{ bed }} etcd-3"
    playbook: etcd-recover.yml
    unasked: true
    leaves: ['^etcd-3 ']
    alters: [etcd-3 directory /data/etcd.]
    says: ["{{ addresses[2] }} is no longer in the member list of cluster etcd"]

  - name: The snapshot is restored
    prepare: all sh -c 'systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf /data/etcd /data/log/wal'
    playbook: etcd-recover.yml
    args: "{{ snapshot }}"
    says: [all data of cluster etcd is lost, cluster etcd is restored]
    proves: "{{ as_in_the_snapshot }}"
