---
- name: Fetching snapshots, and restore drills
  hosts: localhost
  gather_facts: false
  vars_files: [tools.yml]
  vars:
    fetched: "{{ bed_dir }}/fetched"
  tasks:
    - name: Fetch and restore snapshots
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        own_keys: [first, last, more]
        case: "{{ {'playbook': 'etcd-backup.yml', 'args': settings + item.more | default([]), 'prepare': tools ~ (item.first | default(''))}
          | combine(item, {'proves': tools ~ item.proves ~ '\n' ~ item.last | default('')}) }}"
      loop:
        - name: Another backup is taken
          first: |
            lead etcd-1 "${all[@]}"
            etcdctl etcd-1 put key value
            etcdctl etcd-1 role add reader
          more: [-e, etcd_backup_keep=24]
          says: [etcd-1 took /var/backups/etcd/]
          proves: is 1 echo $(($(snapshots etcd-1 | wc -l) >= 2))

        - name: The newest snapshot is fetched to the controller
          more: [-t, etcd_fetch]
          leaves: []
          recap: 1
          says: ["/fetched/etcd-etcd-", "saved on {{ addresses[0] }} at"]
          proves: |
            name=$(newest etcd-1)
            is "$(on etcd-1 cat $name | sha256sum)" sha256sum <{{ fetched }}/${name##*/}
            is 600 stat -c %a {{ fetched }}/${name##*/}

        - name: A second run does not fetch it again
          more: [-t, etcd_fetch]
          leaves: []
          recap: 0
          proves: is 1 echo $(ls {{ fetched }} | wc -l)

        - name: A drill restores the newest snapshot
          first: count >{{ bed_dir }}/kept-count
          more: [-t, etcd_drill]
          leaves: []
          recap: 0
          says: [etcd-1 restored /var/backups/etcd/etcd-etcd-, and the restored data matches the snapshot]
          omits: [was not compared]
          proves: |
            is 1 metric etcd-1 drill_last_run_success
            is "$(newest etcd-1)" known etcd-1 drill last.path
            is 2 known etcd-1 drill last.roles
            is "$(cat {{ bed_dir }}/kept-count)" count
            for host in "${all[@]}"; do
              on $host sh -c '! ls -d /var/backups/etcd/.quorum-drill 2>/dev/null'
              ! drills $host || exit 1
            done
            is '' failed etcd-1

        - name: Check mode runs no drill
          first: on etcd-1 cat /var/lib/etcd-backup/drill.json >{{ bed_dir }}/kept-drill
          more: [-t, etcd_drill, --check, --diff]
          says: [the newest snapshot would be restored on a scratch server]
          leaves: []
          recap: 0
          proves: is "$(cat {{ bed_dir }}/kept-drill)" on etcd-1 cat /var/lib/etcd-backup/drill.json

        - name: A killed drill leaves no running server
          first: |
            # The server listens on another port than expected, so the drill waits until it is killed.
            on etcd-1 sh -c 'cat >/usr/local/bin/etcd-elsewhere; chmod 755 /usr/local/bin/etcd-elsewhere' <<'ETCD'
            #!/bin/sh
            exec etcd "$@" --listen-client-urls=https://127.0.0.1:12379 --advertise-client-urls=https://127.0.0.1:12379
            ETCD
            on etcd-1 sed -i 's,"etcd": "etcd","etcd": "/usr/local/bin/etcd-elsewhere",' /etc/etcd/backup.json
            for unit in main all; do
              on etcd-1 systemctl start --no-block etcd-drill
              # Only a client with the drill's own certificate and the password has access.
              ask="env -i PATH=/usr/bin:/usr/local/bin ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:12379 get key"
              own=/var/backups/etcd/.quorum-drill/client
              await on etcd-1 $ask --cacert $own.crt --cert $own.crt --key $own.key --user root:Etcd.Root
              drills etcd-1
              ! on etcd-1 $ask --cacert $own.crt --user root:Etcd.Root || exit 1
              ! on etcd-1 $ask --cacert $own.crt --cert /etc/etcd/server.crt --key /etc/etcd/server.key --user root:Etcd.Root || exit 1
              ! on etcd-1 $ask --cacert $own.crt --cert $own.crt --key $own.key || exit 1
              # Other users cannot read its directory, and it runs as etcd's user.
              is 'etcd 700' on etcd-1 stat -c '%U %a' /var/backups/etcd/.quorum-drill
              is etcd on etcd-1 sh -c 'stat -c %U $(dirname $(grep -lsae "--name=[d]rill" /proc/[0-9]*/cmdline | tail -n 1))'
              on etcd-1 systemctl kill --kill-who=$unit --signal=KILL etcd-drill
              ended() { ! drills etcd-1 && [[ $(on etcd-1 systemctl is-active etcd-drill || :) == failed ]]; }
              await ended
              has etcd-drill.service failed etcd-1
            done
            on etcd-1 ls -d /var/backups/etcd/.quorum-drill/data
          # The next run corrects the file, and deletes what the killed drill left.
          more: [-t, 'etcd_backup_conf,etcd_drill']
          says: [and the restored data matches the snapshot]
          proves: |
            on etcd-1 sh -c '! ls -d /var/backups/etcd/.quorum-drill 2>/dev/null'
            is '' failed etcd-1

        - name: Another root password in the snapshot is reported
          first: on etcd-1 sh -c 'cp -p /etc/etcd/etcd.pass /root/etcd.pass; printf other >/etc/etcd/etcd.pass'
          more: [-t, etcd_drill]
          says: [root had another password when the snapshot was taken]
          last: on etcd-1 sh -c 'cat /root/etcd.pass >/etc/etcd/etcd.pass'
          proves: is False known etcd-1 drill last.root_password_fits

        - name: If the newest snapshot is damaged, the next one is fetched
          first: flip etcd-1 "$(newest etcd-1)"; rm -r {{ fetched }}
          more: [-t, etcd_fetch]
          says: ["is the newest undamaged snapshot found of cluster etcd, but", "snapshots on {{ addresses[0] }} are damaged"]
          proves: |
            name=$(ls {{ fetched }})
            damaged=$(newest etcd-1)
            [[ $name != "${damaged##*/}" ]]

        - name: A drill of a damaged snapshot fails, and reports whether the next one is good
          more: [-t, etcd_drill]
          fails: true
          says: [is damaged]
          proves: |
            # As the timer runs it.
            on etcd-1 systemctl start etcd-drill && exit 1
            has etcd-drill.service failed etcd-1
            is 0 metric etcd-1 drill_last_run_success
            has 'The newest undamaged one passed' known etcd-1 drill error
            has 'is damaged' on etcd-1 grep ^etcd_drill_info /var/lib/metrics/etcd_drill.prom
            on etcd-1 systemctl reset-failed

        - name: The program on the host finds the damage
          more: [-t, etcd_backup_conf]
          proves: |
            has 'is damaged' on etcd-1 sh -c '! quorum-etcd verify /var/backups/etcd'

        - name: The next backup is good again
          more: [-t, etcd_backup_run]
          first: lead etcd-1 "${all[@]}"
          says: [etcd-1 took]
          proves: |
            is 1 metric etcd-1 backup_verified
            on etcd-1 quorum-etcd etcd-backup --config /etc/etcd/backup.json --drill

        - name: etcd_drill_schedule installs a timer for drills
          # Without the random delay between members.
          first: |
            known etcd-1 drill last_attempt >{{ bed_dir }}/kept-attempt
            on etcd-1 mkdir /etc/systemd/system/etcd-drill.timer.d
            on etcd-1 sh -c 'printf "[Timer]\nRandomizedDelaySec=0\nAccuracySec=1s\n" >/etc/systemd/system/etcd-drill.timer.d/now.conf'
          last: on etcd-1 rm -r /etc/systemd/system/etcd-drill.timer.d
          more: [-e, "etcd_drill_schedule='*:*:0/20'", -t, etcd_backup_conf]
          proves: |
            kept=$(<{{ bed_dir }}/kept-attempt)
            fired() { local attempt; attempt=$(known etcd-1 drill last_attempt) && [[ $attempt != "$kept" ]]; }
            patience=240 await fired
            await on etcd-1 sh -c 'systemctl is-active etcd-drill.service | grep -vx activating'
            is True known etcd-1 drill last_run_success

        - name: False removes the timer
          more: [-t, etcd_backup_conf, -e, etcd_drill_schedule=false]
          alters: [link /etc/systemd/system/timers.target.wants/etcd-drill.timer]
          leaves: [etcd-drill.timer]
          proves: |
            for host in "${all[@]}"; do is inactive echo "$(on $host systemctl is-active etcd-drill.timer)"; done
      loop_control:
        label: "{{ item.name }}"

    - name: Remove the cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: Its timers are removed, and the backups are kept
          prepare: "{{ tools }}\ncount >{{ bed_dir }}/kept-count; on etcd-1 systemctl is-active etcd-backup.timer"
          playbook: etcd-rm.yml
          leaves: ['.']
          alters: [link /etc/systemd/system/timers.target.wants/etcd-backup.timer]
          proves: |
            {{ tools }}
            # One more, because a last snapshot is taken before the removal.
            is $(($(cat {{ bed_dir }}/kept-count) + 1)) count
            for host in "${all[@]}"; do
              is '' on $host systemctl list-units --all --plain --no-legend 'etcd-backup*' 'etcd-drill*'
              is '' on $host sh -c 'find /etc/systemd/system /usr/local/bin /etc/etcd -name "*etcd-backup*" -o -name "*etcd-drill*" \
                -o -name quorum-etcd -o -name backup.json 2>/dev/null || :'
            done
