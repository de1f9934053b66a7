---
cases:
  - name: Hosts on which etcd would lose its files, and one that others cannot reach
    prepare: on etcd-3 ip route add unreachable {{ addresses[0] }}
    args: [-t, etcd_preflight, -e, etcd_data=/dev/shm/etcd]
    leaves: []
    recap: 0
    says: [synced write, "PROBLEM: /dev/shm/etcd on {{ addresses[0] }}", tmpfs, "{{ addresses[2] }} cannot connect to"]

  - name: Role etcd refuses them
    playbook: etcd.yml
    args: [-e, etcd_preflight=refuse]
    fails: true
    refuses: [preflight_failed]
    leaves: []
    says: ["{{ addresses[2] }} cannot connect to"]
    restore: on etcd-3 ip route del unreachable {{ addresses[0] }}

  - name: Data in memory is refused without a preflight too
    playbook: etcd.yml
    args: [-e, etcd_data=/dev/shm/etcd]
    fails: true
    refuses: [data_in_memory]
    leaves: []
    says: ["/dev/shm/etcd on {{ addresses[0] }}", type tmpfs]

  - name: Create it
    playbook: etcd.yml

  - name: A cluster that serves, with an old release
    args: [-e, etcd_status_strict=true]
    leaves: []
    recap: 0
    says: ["cluster etcd serves, with 3 of 3 members", etcd-1, leader, 3649 days, "WARNING: etcd 3.5.16", "./etcd-upgrade.yml -l etcd -e "]
    omits: [CRITICAL, not checked]

  - name: That warning fails a stricter status
    args: [-e, etcd_status_strict=warning]
    fails: true
    leaves: []
    says: ["WARNING: etcd 3.5.16", a cluster needs attention]
    omits: [CRITICAL]

  - name: As data, and as a page that browsers show without an error, or a request to anywhere
    args: [-e, etcd_status_format=json, -e, "etcd_status_html={{ bed_dir }}/status.html", -e, "etcd_status_json={{ bed_dir }}/status.json"]
    leaves: []
    says: ["serves: true", "role: leader", "urgency: warning"]
    restore: |
      python3 -c 'import json, sys; assert json.load(sys.stdin)["status"]["etcd"]["not_checked"] == []' <"{{ bed_dir }}/status.json"
      grep -q 'serves, with 3 of 3 members' "{{ bed_dir }}/status.html"
      said=$(chromium --headless --no-sandbox --user-data-dir="{{ bed_dir }}/browser" --enable-logging=stderr --dump-dom \
        "file://{{ bed_dir }}/status.html" 2>&1)
      grep -q '>leader' <<<"$said"
      ! grep CONSOLE <<<"$said"

  - name: With its script
    playbook: bin/etcd-status
    args: [etcd]
    leaves: []
    says: ["cluster etcd serves"]

  - name: A drop-in that starts another etcd, and certificates that expire soon
    prepare: |
      on etcd-1 sh -c 'mkdir -p /etc/systemd/system/etcd.service.d
        printf "[Service]\nExecStart=\nExecStart=/usr/bin/etcd\n" >/etc/systemd/system/etcd.service.d/own.conf; systemctl daemon-reload'
    args: [-e, etcd_cert_validity=3700, -e, etcd_cert_renew_before=3690]
    says: ["WARNING:", own.conf, "a new certificate is due on {{ addresses | join(', ') }}: ./etcd.yml -t etcd_cert"]
    restore: on etcd-1 sh -c 'rm /etc/systemd/system/etcd.service.d/own.conf; systemctl daemon-reload'

  - name: An expired certificate
    prepare: |
      on etcd-2 cat /etc/etcd/server.crt >"{{ bed_dir }}/old.crt"
      on etcd-2 cat /etc/etcd/server.key >"{{ bed_dir }}/old.key"
      openssl x509 -x509toreq -copy_extensions copyall -in "{{ bed_dir }}/old.crt" -signkey "{{ bed_dir }}/old.key" -out "{{ bed_dir }}/old.csr"
      openssl x509 -req -copy_extensions copyall -in "{{ bed_dir }}/old.csr" -days 0 \
        -CA "{{ bed_dir }}/files/pki/ca/ca.crt" -CAkey "{{ bed_dir }}/files/pki/ca/ca.key" -out "{{ bed_dir }}/old.crt"
      on etcd-2 sh -c 'cat >/etc/etcd/server.crt; systemctl restart --no-block etcd' <"{{ bed_dir }}/old.crt"
    args: []
    says: ["CRITICAL: the certificate of {{ addresses[1] }} has expired: renew it with ./etcd.yml -t etcd_cert"]

  - name: The named command renews it
    playbook: etcd.yml
    args: [-t, etcd_cert]
    restore: await own etcd-2 endpoint health

  - name: A certificate that the other members reject
    prepare: |
      ca "{{ bed_dir }}/other"
      openssl x509 -req -copy_extensions copyall -in "{{ bed_dir }}/old.csr" -days 300 \
        -CA "{{ bed_dir }}/other/ca/ca.crt" -CAkey "{{ bed_dir }}/other/ca/ca.key" -out "{{ bed_dir }}/old.crt"
      on etcd-2 sh -c 'cat >/etc/etcd/server.crt' <"{{ bed_dir }}/old.crt"
      on etcd-2 sh -c 'cat >/etc/etcd/server.key; systemctl restart --no-block etcd' <"{{ bed_dir }}/old.key"
    args: []
    says: ["the members that serve reject the certificate of {{ addresses[1] }}", "./etcd.yml -l etcd -e etcd_force=foreign_ca"]

  - name: The named command replaces it
    playbook: etcd.yml
    args: [-l, etcd, -e, etcd_force=foreign_ca]
    restore: await own etcd-2 endpoint health

  - name: A stopped member, and a host that cannot be reached
    prepare: |
      on etcd-2 systemctl stop etcd
      "{{ testbed }}" cut "{{ bed }}" etcd-3
    args: [-e, etcd_status_strict=true]
    fails: true
    says: ["10.10", "cannot be reached over SSH", "CRITICAL: cluster etcd has no leader"]
    restore: '"{{ testbed }}" reconnect "{{ bed }}" etcd-3; await own etcd-3 endpoint health'

  - name: The stopped member alone
    args: [-e, etcd_status_strict=true]
    fails: true
    leaves: [' leader$']
    says: ["cluster etcd serves, with 2 of 3 members", "has no spare voter", "does not serve", "start it with ./etcd.yml"]

  - name: What others need to find the cause, without passwords and keys
    args: [-t, etcd_diagnose, -e, "etcd_diagnose_dir={{ bed_dir }}/found"]
    leaves: [' leader$']
    restore: |
      tar --extract --gzip --directory "{{ bed_dir }}/found" --file "{{ bed_dir }}"/found/etcd-*.tar.gz
      grep --recursive --quiet initial-cluster "{{ bed_dir }}/found"
      ! grep --recursive --files-with-matches --regexp 'PRIVATE KEY' --regexp 'Etcd[.]Root' "{{ bed_dir }}/found" --exclude '*.gz'

  - name: The named command starts it
    playbook: etcd.yml

  - name: How fast it is, also under load
    args: [-t, etcd_perf, -e, etcd_perf=active, -e, etcd_perf_seconds=1]
    leaves: [" revision "]
    says: [FSYNC, "etcd-3", writes]

  - name: A slow disk, and a learner that never came
    prepare: |
      lead etcd-1 etcd-2 etcd-3
      "{{ testbed }}" slow-disk "{{ bed }}" etcd-2
      for _ in $(seq 20); do own etcd-1 put small value; done
      own etcd-1 member add other --learner --peer-urls=http://{{ addresses[0] }}:2390
    args: []
    says:
      - "WARNING: etcd-2 on {{ addresses[1] }} takes"
      - "to sync its log, more than 10 ms"
      - "the disk of /data/etcd is slow"
      - ":2390"
      - etcd_rm_members
    restore: |
      "{{ testbed }}" fast-disk "{{ bed }}" etcd-2
      # The named command removes the learner.
      learner=$(own etcd-1 member list | sed -n 's/, unstarted, .*//p')
      INVENTORY='' SETTINGS='' "{{ shared }}/play" "{{ bed }}" etcd-rm.yml -e "{\"etcd_rm_members\": [\"$learner\"]}"
      never_prints unstarted own etcd-1 member list

  - name: A fragmented database
    prepare: |
      on etcd-1 bash -lc 'head --bytes=100000 /dev/zero | tr "\0" x >/tmp/value; for _ in $(seq 100); do etcdctl put large </tmp/value; done'
      on etcd-1 bash -lc 'etcdctl compact --physical "$(etcdctl get large --write-out=fields | sed -n "s/^\"Revision\" : //p")"'
      on etcd-1 bash -lc 'etcdctl put small value'
    args: [-e, etcd_defrag_megabytes=2, -e, etcd_quota_backend_bytes=12000000]
    leaves: []
    says: ["WARNING: the database of", "% of its quota", "NOTE: much of the database of", ./etcd-maintain.yml -l etcd]

  - name: The named command defragments it
    playbook: etcd-maintain.yml
    args: &little [-e, etcd_defrag_megabytes=2]
    says: [defragment, "of its database are unused"]

  - name: Then nothing is left to do
    playbook: etcd-maintain.yml
    args: *little
    leaves: []
    recap: 0
    omits: ["of its database are unused"]

  - name: The preferred host becomes the leader
    playbook: etcd-maintain.yml
    prepare: lead etcd-1 etcd-2 etcd-3
    args: [-t, etcd_move_leader, -e, "etcd_leader_prefer={{ addresses[2] }}"]
    says: ["to etcd-3"]
    restore: leads etcd-3

  - name: The history is deleted
    playbook: etcd-maintain.yml
    args: [-t, etcd_compact]
    says: [clients that read or watch those start again]
    restore: '! own etcd-1 get --rev 2 key'

  - name: The whole cluster is
    playbook: etcd-maintain.yml
    args: [-t, etcd_stop]
    restore: |
      for host in etcd-1 etcd-2 etcd-3; do if on $host systemctl --quiet is-active etcd; then exit 1; fi; done
      on etcd-1 sh -c 'ls /var/backups/etcd/stop-etcd-*.db' || on etcd-3 sh -c 'ls /var/backups/etcd/stop-etcd-*.db'

  - name: And it starts again
    playbook: etcd-maintain.yml
    args: [-t, etcd_start]
    restore: own etcd-1 endpoint health --cluster

  - name: An alarm
    prepare: |
      on etcd-1 bash -lc 'head --bytes=900000 /dev/zero | tr "\0" x | etcdctl put big'
      on etcd-1 sh -c 'sed --in-place "s/^quota-backend-bytes: .*/quota-backend-bytes: 500000/" /etc/etcd/etcd.conf; systemctl restart etcd'
      await own etcd-1 endpoint health
      on etcd-1 bash -lc 'ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl put small value || true'
    args: []
    says: ["CRITICAL: cluster etcd has the alarm NOSPACE", ./etcd-recover.yml, "NOTE: the inventory is not applied on {{ addresses[0] }}"]

  - name: The quota of the inventory is set again, which disarms it
    playbook: etcd.yml
    restore: own etcd-1 put small value
