---
- name: Scheduled backups
  hosts: localhost
  gather_facts: false
  vars_files: [tools.yml]
  vars:
    kept: [' revision ']
    install: [-e, etcd_backup_metrics_dir=/var/lib/metrics]
  tasks:
    - name: A cluster
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The cluster is created
          # No election may change the leader, even on a busy machine.
          prepare: |
            echo 'etcd_election_timeout: 5000' >>{{ bed_dir }}/group_vars/all.yml
          # As by an earlier release, so that the backups' own playbook installs them.
          args: [--skip-tags, etcd_jobs]

    - name: Check mode
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: Check mode writes nothing, and takes nothing
          prepare: for host in etcd-{1,2,3}; do on $host mkdir /var/lib/metrics; done
          playbook: etcd-backup.yml
          args: "{{ install + ['--check', '--diff'] }}"
          leaves: []
          proves: |
            for host in etcd-{1,2,3}; do
              on $host sh -c '! ls -d /usr/local/bin/quorum-etcd /var/lib/etcd-backup /var/backups/etcd /var/lib/metrics/* 2>/dev/null'
            done

    - name: Install
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: Everything is installed, and a backup is taken
          predicted: true
          playbook: etcd-backup.yml
          args: "{{ install }}"
          leaves: "{{ kept + ['etcd-backup', 'etcd-drill', '/backup.json '] }}"
          alters: [etcd-1 file /etc/etcd/backup.json, etcd-3 file /etc/systemd/system/etcd-backup.timer, timers.target.wants/etcd-backup.timer]
          says: [took /var/backups/etcd/etcd-etcd-]
          # In check mode it is not known which member that will be.
          follows: Take a backup on one member

    - name: One member took it
      ansible.builtin.shell:
        cmd: |
          {{ prelude }}
          {{ tools }}
          is 1 count
          taker=$(known etcd-1 status last.member)
          is "$(known $taker status last.path)" newest $taker
          for host in "${all[@]}"; do
            is $taker known $host status last.member
            is True known $host status last_run_success
            is 1 metric $host backup_verified
            is 1 metric $host backup_last_run_success
            is active on $host systemctl is-active etcd-backup.timer
            is '' failed $host
            is 700 on $host stat -c %a /var/backups/etcd
            is active on $host systemctl is-active etcd-drill.timer
          done
        executable: /bin/bash
      changed_when: false

    - name: A second run
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: A second run changes nothing, and counts as the same backup
          playbook: etcd-backup.yml
          args: "{{ install }}"
          leaves: []
          recap: 0
          proves: "{{ tools }}\nis 1 count"

    - name: The timers
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case:
          name: The timers fire on all members, and one of them takes each backup
          playbook: etcd-backup.yml
          args: [-e, etcd_backup_metrics_dir=/var/lib/metrics, -e, "etcd_backup_schedule='*:*:0/20'", -e, etcd_backup_window=5, -t, etcd_backup_conf]
          leaves: "{{ kept + [' file /etc/etcd/backup.json ', ' file /etc/systemd/system/etcd-backup.timer '] }}"
          # The window is five seconds, so that two runs never count as the same backup.
          proves: |
            {{ tools }}
            three() { (($(count) >= 3)); }
            patience=240 await three
            # Long before the next run, so that either all timers are stopped before it, or none.
            quiet() { local second=$((10#$(date +%S) % 20)); ((second >= 6 && second < 12)); }
            await quiet
            stopping=()
            for host in "${all[@]}"; do on $host systemctl stop etcd-backup.timer & stopping+=($!); done
            for one in "${stopping[@]}"; do wait $one; done
            idle() { local host; for host in "${all[@]}"; do [[ $(on $host systemctl is-active etcd-backup.service || :) == inactive ]] || return; done; }
            await idle
            slots=$(for host in "${all[@]}"; do snapshots $host; done | sed 's/.*T\([0-9]*\)Z-[0-9]*\.db/\1/' | sort | tail -n 2 |
              awk '{ print substr($0, 1, 4) int(substr($0, 5) / 20) }' | uniq -d)
            is '' echo $slots
            for host in "${all[@]}"; do
              is "$(known etcd-1 status last.path)" known $host status last.path
              is '' failed $host
            done

- name: Members and disks with problems
  hosts: localhost
  gather_facts: false
  vars_files: [tools.yml]
  vars:
    backup: {playbook: etcd-backup.yml}
  tasks:
    - name: Take backups
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        own_keys: [first, last, more]
        case: "{{ {'playbook': 'etcd-backup.yml', 'args': settings + item.more | default([]), 'prepare': tools ~ (item.first | default(''))}
          | combine(item, {'proves': tools ~ item.proves ~ '\n' ~ item.last | default('')}) }}"
      loop:
        - name: The leader takes it
          first: lead etcd-1 "${all[@]}"; count >{{ bed_dir }}/kept-count
          says: [etcd-1 took /var/backups/etcd/]
          proves: |
            is $(($(cat {{ bed_dir }}/kept-count) + 1)) count
            is active on etcd-1 systemctl is-active etcd-backup.timer

        - name: With the leader's etcd stopped, another member takes it, and the leader's host records that
          first: lead etcd-1 "${all[@]}"; on etcd-1 systemctl stop etcd
          more: [-t, etcd_backup_run]
          last: on etcd-1 systemctl start etcd; await well
          says: [took /var/backups/etcd/]
          proves: |
            for host in "${all[@]}"; do
              is "$(known etcd-2 status last.path)" known $host status last.path
              is '' failed $host
            done
            [[ $(known etcd-1 status last.member) == etcd-[23] ]]

        - name: With the leader's host powered off, another member takes it
          first: |
            lead etcd-2 "${all[@]}"
            {{ testbed }} power-cut {{ bed }} etcd-2
            rm -f {{ bed_dir }}/connections/*
          more: [-t, etcd_backup_run, -l, "{{ addresses[0] }},{{ addresses[2] }}"]
          last: "{{ testbed }} power-on {{ bed }} etcd-2; await well"
          says: [took /var/backups/etcd/]
          proves: |
            is "$(known etcd-3 status last.path)" known etcd-1 status last.path
            [[ $(known etcd-1 status last.member) == etcd-[13] ]]

        - name: Without the leader's directory, the next member takes it, and the leader reports the cause
          first: |
            lead etcd-1 "${all[@]}"
            on etcd-1 sh -c 'mv /var/backups/etcd /var/backups/kept; touch /var/backups/etcd'
          more: [-t, etcd_backup_run]
          fails: true
          says: ["no backup on etcd-1: cannot save into /var/backups/etcd: /var/backups/etcd is not a directory", took /var/backups/etcd/]
          last: on etcd-1 sh -c 'rm -f /var/backups/etcd; mv /var/backups/kept /var/backups/etcd; systemctl reset-failed'
          proves: |
            has etcd-backup.service failed etcd-1
            is False known etcd-1 status last_run_success
            has 'is not a directory' known etcd-1 status error
            is 0 metric etcd-1 backup_last_run_success
            has 'is not a directory' on etcd-1 grep ^etcd_backup_info /var/lib/metrics/etcd_backup.prom
            for host in etcd-2 etcd-3; do
              [[ $(known $host status last.member) == etcd-[23] ]]
              is 1 metric $host backup_last_run_success
            done

        - name: With all disks full, there is no backup, all members report that, and the last good one is kept
          first: |
            on etcd-2 sh -c 'ls /var/backups/etcd' >{{ bed_dir }}/kept-before
            for host in "${all[@]}"; do on $host sh -c '
              mkdir -p /mnt/small; mount -t tmpfs -o size=400k,mode=0700 tmpfs /mnt/small
              cp -p $(ls /var/backups/etcd/*.db | tail -n 1) /mnt/small/ || :; mount --bind /mnt/small /var/backups/etcd
              cat /dev/zero >/var/backups/etcd/other 2>/dev/null || :'; done
          more: [-t, etcd_backup_run]
          fails: true
          says: ["no backup on etcd-1: not enough space in /var/backups/etcd", no backup on etcd-2, no backup on etcd-3]
          last: |
            for host in "${all[@]}"; do on $host sh -c 'umount /var/backups/etcd; umount /mnt/small; systemctl reset-failed'; done
            is "$(cat {{ bed_dir }}/kept-before)" on etcd-2 ls /var/backups/etcd
          proves: |
            for host in "${all[@]}"; do
              has etcd-backup.service failed $host
              is 0 metric $host backup_last_run_success
              has 'not enough space' known $host status error
            done
            on etcd-1 quorum-etcd verify "$(newest etcd-1)"

        - name: Without a mount, nothing is copied, and the snapshot is kept
          first: lead etcd-3 "${all[@]}"; for host in "${all[@]}"; do on $host mkdir -p /mnt/nas; done
          more: [-e, '{"etcd_backup_copy_to": ["/mnt/nas"]}']
          fails: true
          says: [was saved, but not copied, nothing is mounted on /mnt/nas]
          proves: |
            for host in "${all[@]}"; do
              has etcd-backup.service failed $host
              has 'nothing is mounted on /mnt/nas' known $host status error
              is 0 metric $host backup_last_run_success
              on $host quorum-etcd verify "$(newest $host)"
              is '' on $host ls -A /mnt/nas
            done

        - name: Snapshots are copied to a mounted disk and to another host
          first: |
            lead etcd-1 "${all[@]}"
            for host in "${all[@]}"; do
              on $host mount -t tmpfs -o size=64m tmpfs /mnt/nas
              on $host sh -c 'install -d -m 700 /root/.ssh; umask 077; cat >/root/.ssh/id
                printf "IdentityFile /root/.ssh/id\nStrictHostKeyChecking accept-new\n" >/root/.ssh/config' <{{ bed_dir }}/key
            done
          more: [-e, '{"etcd_backup_copy_to": ["/mnt/nas", {"path": "root@{{ addresses[2] }}:/srv/copies", "plain": true}]}', -e, etcd_backup_keep=2]
          says: [etcd-1 took /var/backups/etcd/, copied to /mnt/nas/etcd-etcd-, "copied to root@{{ addresses[2] }}:/srv/copies/etcd-etcd-"]
          proves: |
            name=$(newest etcd-1)
            sum=$(on etcd-1 sha256sum "$name" | cut -d ' ' -f 1)
            has $sum on etcd-1 sha256sum /mnt/nas/${name##*/}
            has $sum on etcd-3 sha256sum /srv/copies/${name##*/}
            for host in "${all[@]}"; do is '' failed $host; done

        - name: With etcd_backup_keep, the oldest snapshot is deleted
          first: lead etcd-1 "${all[@]}"; snapshots etcd-1 >{{ bed_dir }}/kept-before
          more: [-e, etcd_backup_keep=2]
          proves: |
            is 2 echo $(snapshots etcd-1 | wc -l)
            is "$(tail -n 1 {{ bed_dir }}/kept-before)" echo $(snapshots etcd-1 | head -n 1)

        - name: If no new snapshot can be taken, the last good one is kept
          first: |
            lead etcd-1 "${all[@]}"
            newest etcd-1 >{{ bed_dir }}/kept-before
            for host in "${all[@]}"; do on $host systemctl stop --no-block etcd; done
            silent() { ! own etcd-1 get /; }
            await silent
          more: [-e, etcd_backup_keep=1]
          fails: true
          says: [no backup on]
          last: |
            for host in "${all[@]}"; do on $host systemctl start --no-block etcd; done
            await well
            for host in "${all[@]}"; do on $host systemctl reset-failed; done
          proves: |
            is "$(cat {{ bed_dir }}/kept-before)" newest etcd-1
            on etcd-1 quorum-etcd verify "$(newest etcd-1)"
      loop_control:
        label: "{{ item.name }}"
