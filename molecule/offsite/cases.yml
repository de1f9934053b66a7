---
store: "{{ lookup('env', 'STORE') or 'minio' }}"
key_id: GK0123456789abcdef01234567
secret: 00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
bucket: s3://backups/site
identity: [-e, "etcd_backup_identity={{ bed_dir }}/identity"]
keys_back: [-t, etcd_keys, -e, etcd_restore_prefix=/app/, -e, "@{{ bed_dir }}/object.yml"]
second: [-e, "@{{ bed_dir }}/second.yml"]
same_keys: etcdctl etcd-2 get --prefix /app/ | cmp - {{ bed_dir }}/keys

steps:
  - name: A cluster with a user and 10,000 keys, and a store
    prepare: |
      cd {{ bed_dir }}
      members 1 2
      on etcd-4 sh -c 'cat >/usr/local/bin/{{ store }}' <"$({{ root }}/testbed/stores/install)/{{ store }}"
      on etcd-4 sh -c 'cat >/usr/local/bin/serve; chmod +x /usr/local/bin/*' <{{ root }}/testbed/stores/serve
      on etcd-4 systemd-run --quiet --unit store --setenv STORE_KEY_ID={{ key_id }} --setenv STORE_SECRET={{ secret }} \
        serve {{ store }} /srv/store {{ addresses[3] }} 9000 9001
      age-keygen -o identity
      age-keygen -o other-identity
      # Audits take backups, and later steps need an earlier one.
      setting etcd_backup_copy_to \
        "[{path: '{{ bucket }}', endpoint: 'http://{{ addresses[3] }}:9000', region: home, keep: 99, keep_daily: 7, recipients: [$(age-keygen -y identity)]}]"
    set:
      etcd_backup_window: 1
      etcd_backup_credentials: [{path: "{{ bucket }}", access_key_id: "{{ key_id }}", secret_access_key: "{{ secret }}"}]
      etcd_roles: [{name: app, permissions: [{permission: readwrite, key: /app/, prefix: true}]}]
      etcd_users: [{name: app, password: App.Secret, roles: [app]}]
    args: [-vvv, --diff]
    says: [done - install etcd-backup.timer]
    omits: ["{{ secret }}"]
    proves: |
      on etcd-1 bash -lec 'for n in $(seq 80); do { echo; seq -f "put /app/$n/%g Value.$n" 125; echo; echo; } | etcdctl txn >/dev/null; done'
      etcdctl etcd-1 get --prefix /app/ >{{ bed_dir }}/keys
      await on etcd-4 test -e /srv/store/ready

  - name: A backup is copied with the keys of the store, which no output has
    playbook: etcd-backup.yml
    args: [-vvv, --diff]
    says: ["copied to {{ bucket }}/etcd-etcd-"]
    omits: ["{{ secret }}"]

  - name: A mistyped recipient is refused before it is installed
    in_test_all: the tests of destinations in etcd-backup
    playbook: etcd-backup.yml
    args: [-e, '{"etcd_backup_copy_to": [{"path": "/srv/copies", "anywhere": true, "recipients": "age1mistyped"}]}']
    fails: true
    refuses: [invalid_variable]
    leaves: []
    says: [age1mistyped in recipients is no public key of age, Nothing was changed]

  - name: A host that joins gets the keys too
    prepare: members 1 2 3
    args: [-l, "{{ addresses[2] }}", -e, etcd_init=existing, -vvv, --diff]
    omits: ["{{ secret }}"]
    proves: |
      [[ $(all grep -rl {{ secret }} /etc /var/lib/etcd-backup | uniq) == /etc/etcd/backup-credentials.json ]]
      [[ $(all stat -c '%U %a' /etc/etcd/backup-credentials.json | uniq) == 'root 600' ]]

  - name: All snapshots are listed
    playbook: etcd-backup.yml
    args: [-t, etcd_list]
    recap: 0
    says: [TIME REVISION SIZE CLUSTER ID PLACE, ":/var/backups/etcd/etcd-etcd-", "{{ bucket }}/etcd-etcd-"]
    proves: |
      printed | grep -o 's3://[^ ]*age' | tail -1 | sed 's/^/etcd_snapshot: /' >{{ bed_dir }}/object.yml

  - name: Under another name, the list shows how to find them
    in_test_all: the live test keys_that_list_only_snapshots_get_a_warning_and_another_name_is_noticed
    playbook: etcd-backup.yml
    args: [-t, etcd_list, -e, etcd_cluster=renamed]
    recap: 0
    says: [no snapshot of cluster renamed was found, its history also has backups under the name etcd, -e etcd_cluster=etcd]

  - name: Another private key is refused
    in_test_all: the test only_the_whole_file_and_the_right_key_yield_the_content
    playbook: etcd-restore.yml
    args: [-e, "@{{ bed_dir }}/object.yml", -e, "etcd_backup_identity={{ bed_dir }}/other-identity"]
    fails: true
    refuses: [invalid_snapshot]
    leaves: []
    says: [it is encrypted for other keys]

  - name: A key instead of its file is refused, and not shown
    playbook: etcd-restore.yml
    args: [-e, "@{{ bed_dir }}/object.yml", -e, etcd_backup_identity=AGE-SECRET-KEY-1X]
    fails: true
    refuses: [invalid_snapshot]
    leaves: []
    says: [the path of a readable file]
    omits: [AGE-SECRET-KEY]

  - name: An object is fetched, and passes a drill
    in_test_all: the step that fetches and drills a second of the recording
    playbook: etcd-backup.yml
    args: "{{ ['-t', 'etcd_fetch,etcd_drill', '-e', '@' ~ bed_dir ~ '/object.yml'] + identity }}"
    says: ["restored {{ bucket }}/etcd-etcd-", the restored data matches the snapshot, unpacked and verified]
    proves: |
      on etcd-1 sh -c 'cat >/root/x.db; $(command -v etcdutl || command -v etcdctl) snapshot status /root/x.db' <{{ bed_dir }}/files/backups/etcd-*.db
      {{ shared }}/play {{ bed }} etcd-status.yml 2>&1 | tr -s ' \n' ' ' | grep 'last restore drill: 20[^ ]*, from {{ bucket }}: 20'

  - name: A drill of the newest snapshot notices another private key
    in_test_all: the test only_the_whole_file_and_the_right_key_yield_the_content
    playbook: etcd-backup.yml
    args: [-t, etcd_drill, -e, etcd_snapshot=latest, -e, "etcd_backup_identity={{ bed_dir }}/other-identity"]
    fails: true
    refuses: [invalid_snapshot]
    says: [the restored data matches the snapshot, it is encrypted for other keys]

  - name: Check mode shows the keys that were deleted, without values
    prepare: etcdctl etcd-1 del --prefix /app/
    playbook: etcd-restore.yml
    args: "{{ keys_back + identity + ['--check'] }}"
    says: ["10000 missing, and would be put back", /app/1/1]
    omits: [Value.]
    proves: prints_nothing etcdctl etcd-1 get --prefix /app/

  - name: They return while a client writes
    playbook: etcd-restore.yml
    args: "{{ keys_back + identity }}"
    writer: [etcd-1]
    says: ["10000 missing, and put back"]
    omits: [AGE-SECRET-KEY]
    proves: |
      {{ same_keys }}
      all sh -c '! ls /var/backups/etcd/.quorum-restore-*'

  - name: All hosts and the files of the controller are lost; the first command prepares new hosts
    prepare: |
      {{ shared }}/play {{ bed }} etcd-backup.yml >{{ bed_dir }}/last-backup.log 2>&1
      cd {{ bed_dir }}
      for host in etcd-1 etcd-2 etcd-3; do {{ testbed }} replace {{ bed }} $host; done
      rm -rf files connections/*
    args: [-t, "etcd_install,etcd_config"]
    unaudited: nothing runs yet
    proves: all sh -c '! systemctl is-active etcd etcd-backup.timer'

  - name: The second one brings the cluster back, with its keys and users
    playbook: etcd-restore.yml
    args: "{{ ['-e', 'etcd_snapshot=latest', '--skip-tags', 'etcd_pause'] + identity }}"
    says: ["the snapshot is {{ bucket }}/etcd-etcd-"]
    unscheduled: [backup]
    pending: true
    proves: "{{ same_keys }}"

  - name: The next run brings its backups back, and starts a recording
    set: {etcd_recording: true}
    says: [done - install etcd-backup.timer]

  - name: The history shows a deletion, with the command that undoes it
    prepare: |
      cd {{ bed_dir }}
      has_passed() { (($(date +%s) > $1)); }
      etcdctl etcd-1 lease grant 3600 | cut -d' ' -f2 >lease
      etcdctl etcd-1 put --lease "$(<lease)" /app/lock held
      etcdctl etcd-1 put /app/late 'in no snapshot'
      etcdctl etcd-1 get --prefix /app/ >keys
      second=$(($(date +%s) + 4))
      TZ=EAST-1 date -d @$second '+etcd_restore_time: %FT%T%:z' >second.yml
      await has_passed $second
      etcdctl etcd-1 del --prefix /app/ -w json | jq .header.revision >deleted
    playbook: etcd-restore.yml
    args: [-t, etcd_history]
    recap: 0
    says: [prefix /app/, -t etcd_keys -e etcd_restore_prefix=/app/ -e etcd_restore_until=, -e etcd_restore_revision=]
    unaudited: its backup would be later than the deletion
    proves: |
      deleted=$(<{{ bed_dir }}/deleted)
      is_uploaded() { all cat /var/lib/etcd-backup/recorder.json | jq --slurp --exit-status "any(.destinations[0].revision >= $deleted)"; }
      await is_uploaded
      # A member's command line reads its recording, and finds the settings and the keys of its bucket, which apply only to that prefix.
      on etcd-1 quorum-etcd history | grep -F "undo: quorum-etcd put-back /app/ --until $deleted --at"
      test "$(on etcd-1 quorum-etcd get /app/late --at "$(cut -d' ' -f2 {{ bed_dir }}/second.yml)")" = 'in no snapshot'
      on etcd-1 quorum-etcd backups {{ bucket }} | grep " to $deleted "
      {{ shared }}/play {{ bed }} etcd-backup.yml -t etcd_list 2>&1 | tr -s ' \n' ' ' | grep " to $deleted [0-9a-f]* {{ bucket }}/recording"

  - name: A second before it is fetched, and passes a drill from a member and from the bucket
    playbook: etcd-backup.yml
    args: "{{ ['-t', 'etcd_fetch,etcd_drill'] + second + identity }}"
    says: ["restored {{ bucket }}/recording", "restored {{ addresses[0] }}:/var/backups/etcd/recording"]
    unaudited: likewise
    proves: |
      on etcd-1 sh -c 'cat >/root/x.db; $(command -v etcdutl || command -v etcdctl) snapshot restore /root/x.db --data-dir /root/x' \
        <{{ bed_dir }}/files/backups/etcd-*-$(($(<{{ bed_dir }}/deleted) - 1)).db
      all sh -c '! ls /var/backups/etcd/.quorum-restore-*'

  - name: The history names the damaged segments of the members, and reads the bucket instead
    in_test_all: the tests of the refusal invalid_segment
    prepare: |
      all systemctl restart etcd-recorder
      await all sh -c 'test "$(ls /var/backups/etcd/recording/*.open | wc -l)" = 1 && ls /var/backups/etcd/recording/*.seg.zst'
      all sh -c 'systemctl stop etcd-recorder; truncate --size 30 /var/backups/etcd/recording/*.seg.zst'
    playbook: etcd-restore.yml
    args: "{{ ['-t', 'etcd_history'] + identity }}"
    recap: 0
    says: ["cannot use {{ addresses[0] }}:/var/backups/etcd/recording/", "in {{ bucket }}/recording", prefix /app/]
    unaudited: the recorders are stopped

  - name: All is lost again, and the cluster returns to that second, with its lease
    prepare: |
      cd {{ bed_dir }}
      for host in etcd-1 etcd-2 etcd-3; do {{ testbed }} replace {{ bed }} $host; done
      rm -rf files connections/*
      {{ shared }}/play {{ bed }} etcd.yml -t etcd_install,etcd_config
    playbook: etcd-restore.yml
    args: "{{ ['--skip-tags', 'etcd_pause'] + second + identity }}"
    says:
      - the snapshot is rebuilt from timeline
      - in {{ bucket }}/recording
      - 3 members with equal hashes
    omits: [AGE-SECRET-KEY, snapshot.db]
    unscheduled: [backup, recorder]
    pending: true
    proves: |
      {{ same_keys }}
      revision=$(etcdctl etcd-1 get /app/late -w json | jq .header.revision)
      ((revision >= $(<{{ bed_dir }}/deleted) + 1000000000))
      etcdctl etcd-1 lease timetolive --keys "$(<{{ bed_dir }}/lease)" | grep 'TTL(3600s).*/app/lock'
