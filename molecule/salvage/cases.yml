---
db: /data/etcd/member/snap/db
quick: [--skip-tags, etcd_pause]
tools: |
  cut_power() { all sh -c 'systemctl kill --signal=KILL etcd; systemctl stop etcd'; }
  lose_database() { on etcd-$1 truncate --size 0 {{ db }}; }
  # All files of the members, also those that a restore has renamed.
  files() { all sh -c 'cd "$(ls -dt $0 | head -n 1)" && find member -type f -exec sha256sum {} + | sort' "$1"; }
  stays() { files /data/etcd >{{ bed_dir }}/files.sum; }
  has() { [[ $(etcdctl etcd-1 get --print-value-only "$1") == "$2" ]]; }
is_kept: |
  {{ tools }}
  files '/data/etcd.*' | diff {{ bed_dir }}/files.sum -
  all sh -c '! ls -A /var/backups/etcd | grep "^[.]quorum"'

steps:
  - name: A cluster is created
    unaudited: other journeys begin like this

  - name: It is restored, so that its log does not have its first keys
    prepare: |
      etcdctl etcd-1 put /old first
      own etcd-1 snapshot save /root/first.db
      etcdctl etcd-1 put /dropped later
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/root/first.db", -e, etcd_force=in_use, --skip-tags, etcd_pause]
    says: [has 1 write after snapshot, the cluster has them]

  - name: Check mode names the damage, and starts nothing
    prepare: |
      {{ tools }}
      on etcd-3 sh -c 'systemctl stop etcd; cp {{ db }} /root/older.db; systemctl start etcd'
      for n in $(seq 20); do etcdctl etcd-1 put /new $n; done
      cut_power
      lose_database 1
      lose_database 2
      on etcd-3 sh -c 'cat /root/older.db >{{ db }}; dd if=/dev/zero of="$(ls /data/etcd/member/wal/*.wal)" bs=8 seek=60 count=8 conv=notrunc'
      stays
    playbook: etcd-recover.yml
    args: [--check]
    unasked: true
    says: ["the data of {{ addresses[0] }} is damaged", "the data of {{ addresses[2] }} is damaged", if it is complete]
    unaudited: nothing serves

  - name: The database of one member and the logs of the others are complete
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [complete through revision, "member/snap/db of {{ addresses[2] }} and", cluster etcd is restored]
    omits: [writes after snapshot]
    proves: |
      {{ is_kept }}
      has /old first && has /new 20

  - name: Without any database, the run names the restore
    prepare: |
      {{ tools }}
      own etcd-1 snapshot save /root/second.db
      on etcd-1 cat /root/second.db >{{ bed_dir }}/second.db
      etcdctl etcd-1 put /new after-the-backup
      cut_power
      for n in 1 2 3; do lose_database $n; done
      stays
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    fails: true
    refuses: [no_data]
    says: [no key can be read, their data is as it was, -e etcd_snapshot=FILE -e etcd_force=salvage]

  - name: A restore of the backup says what it would leave out
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/second.db", --check]
    says: [has 1 write after snapshot, "to keep them, run ./etcd-recover.yml -e etcd_snapshot={{ bed_dir }}/second.db -e etcd_force=salvage"]
    unaudited: nothing serves

  - name: The logs continue that backup
    playbook: etcd-recover.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/second.db", -e, etcd_force=salvage, --skip-tags, etcd_pause]
    says: [complete through revision, "from the backup {{ bed_dir }}/second.db and"]
    proves: |
      {{ is_kept }}
      has /old first && has /new after-the-backup

  - name: The same command finishes a salvage that was killed, ten times
    prepare: |
      {{ tools }}
      bed={{ bed }} root={{ root }}
      . {{ root }}/molecule/salvage/kills.sh
    playbook: etcd-recover.yml
    recap: 0
    says: [no problems found]

  - name: With one log of three, the result is only consistent, and is not restored unasked
    prepare: |
      {{ tools }}
      for n in 1 2 3; do etcdctl etcd-1 put /new $n; done
      await on etcd-1 grep --quiet /new {{ db }}
      cut_power
      on etcd-1 sh -c 'truncate --size 0 /data/etcd/member/wal/*.wal'
      for n in 2 3; do lose_database $n; done
      on etcd-3 rm -r /data/etcd/member
      stays 2>/dev/null
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    fails: true
    says: [consistent at revision, no majority has the end of its log, -e etcd_force=salvage]

  - name: A safeguard stops its restore
    playbook: etcd-recover.yml
    args: [-e, etcd_force=salvage, -e, etcd_safeguard=true, --skip-tags, etcd_pause]
    fails: true
    refuses: [restore_safeguard]
    says: [etcd_safeguard is true]
    proves: |
      {{ tools }}
      files /data/etcd 2>/dev/null | diff {{ bed_dir }}/files.sum -

  - name: It is restored on request
    playbook: etcd-recover.yml
    args: [-e, etcd_force=salvage, --skip-tags, etcd_pause]
    says: [consistent at revision, cluster etcd is restored]
    proves: "{{ tools }} has /old first"

  - name: A recording is set up
    prepare: setting etcd_recording true
    playbook: etcd-backup.yml

  - name: Without any database or backup, the logs continue the base of the recording
    prepare: |
      {{ tools }}
      await all sh -c 'ls /var/backups/etcd/recording/*.db.zst'
      etcdctl etcd-1 put /new after-the-base
      cut_power
      all sh -c 'rm -f /var/backups/etcd/*.db'
      for n in 1 2 3; do lose_database $n; done
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [complete through revision, .db.zst]
    proves: "{{ tools }} has /new after-the-base"
