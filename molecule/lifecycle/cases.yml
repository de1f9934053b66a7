---
configurations: [etcd-1 file /etc/etcd/etcd.conf, etcd-2 file /etc/etcd/etcd.conf, etcd-3 file /etc/etcd/etcd.conf]
processes: [etcd-1 process, etcd-2 process, etcd-3 process]
# The address of this machine, where no member runs.
stranger: "{{ addresses[0] | regex_replace('[0-9]+$', '1') }}"

steps:
  - name: Check mode predicts the new cluster, and it is created
    prepare: members 1 2 3; {{ shared }}/state {{ bed }} >{{ bed_dir }}/fresh
    set:
      # The leader must not change by itself, even on a busy machine.
      etcd_election_timeout: 5000
      etcd_cert_validity: 100
    args: [--diff]
    predicted: true

  - name: A second CA in the bundle restarts all members, and keeps their certificates
    prepare: |
      cd {{ bed_dir }}
      ca next
      cat next/ca/ca.crt >>files/pki/ca/ca.crt
      lead etcd-2 etcd-1 etcd-3
    writer: [etcd-1]
    leaves: [process, revision, /etc/etcd/ca.crt]
    alters: "{{ processes }}"
    proves: "{{ shared }}/restarts {{ bed }} etcd-2,etcd-1,etcd-3"

  - name: Certificates, the root password, users and roles change, and nothing restarts
    set:
      etcd_cert_validity: 300
      etcd_cert_renew_before: 200
      etcd_root_password: Next.Root
      etcd_roles: [{name: app, permissions: [{permission: readwrite, key: /app/, prefix: true}, {permission: read, key: /motd}]}]
      etcd_users: [{name: app, password: app.secret, roles: [app]}]
    args: [-e, etcd_root_password_previous=Etcd.Root, --diff]
    leaves: [authentication, file /etc/etcd/etcd.pass, file /etc/etcd/server.crt]
    alters: [etcd-1 file /etc/etcd/server.crt, etcd-2 file /etc/etcd/server.crt, etcd-3 file /etc/etcd/server.crt]
    omits: [Next.Root, app.secret]

  - name: A lost root password is reset
    playbook: etcd-recover.yml
    prepare: |
      echo Lost.Root | etcdctl etcd-1 user passwd root --interactive=false
      all sh -c 'printf Stale.Root >/etc/etcd/etcd.pass'
    args: [-e, etcd_force=root_password, --skip-tags, etcd_pause]
    says: [no member of cluster etcd accepts etcd_root_password, no problems found]

  - name: New hosts do not join without etcd_init=existing
    in_test_all: the tests of the refusal second_cluster
    prepare: members 1 2 3 4
    fails: true
    leaves: []
    refuses: [second_cluster]
    says: ["./etcd.yml -l {{ addresses[3] }} -e etcd_init=existing"]

  - name: A member that cannot start is removed again, and the cause is reported
    prepare: |
      members 1 2 3 4
      on etcd-4 systemd-run --quiet --unit other systemd-socket-activate --listen {{ addresses[3] }}:2380 sleep infinity
      listens() { [[ -n $(on etcd-4 ss -Hltn sport = 2380) ]]; }
      await listens
    restore: on etcd-4 systemctl stop other
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]
    fails: true
    refuses: [io]
    leaves: ['^etcd-4 ']
    says:
      - etcd does not stay up
      - "{{ addresses[3] }}:2380 is in use by another process: find it with ss -ltnp, stop it"
      - "then run ./etcd.yml -l {{ addresses[3] }} -t etcd_launch"
      - "{{ addresses[3] }} has not joined cluster etcd"
      - It was removed from the member list again, and stopped

  - name: Once that is corrected, the host joins, and the others do not restart
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]
    predicted: true
    writer: [etcd-1]
    leaves: ['^etcd-4 ', ' member [0-9a-f]+, ', ' revision ', ' file /etc/etcd/(etcd.conf|backup.json|autopilot.json) ', ' file /etc/profile.d/etcdctl.sh ']

  - name: A member that left the inventory, by its address
    # etcd adds none until its members have been connected for some time.
    prepare: await etcdctl etcd-2 member add gone --learner --peer-urls https://{{ stranger }}:2380
    playbook: etcd-rm.yml
    args: [-e, '{"etcd_rm_members": ["{{ stranger }}"]}', --skip-tags, etcd_pause]
    leaves: ["unstarted, , https://{{ stranger }}:2380", ' revision ']
    alters: ["unstarted, , https://{{ stranger }}:2380"]

  - name: bin/etcd-rm removes the leader, and keeps files of others
    prepare: lead etcd-4 etcd-{1,2,3}; on etcd-4 sh -c 'echo mine >/etc/etcd/mine'
    playbook: bin/etcd-rm
    args: ["{{ addresses[3] }}", --yes]
    writer: [etcd-1]
    leaves: ['^etcd-4 ', ' member [0-9a-f]+, ', ' revision ']
    proves: |
      on etcd-4 sh -c 'rm /etc/etcd/mine && rmdir /etc/etcd'
      members 1 2 3
    # The files of the others list it until it has left the inventory.
    pending: true

  - name: The next run takes it out of their files, and restarts nothing
    leaves: [' file /etc/etcd/(etcd.conf|backup.json|autopilot.json) ', ' file /etc/profile.d/etcdctl.sh ']
    alters: "{{ configurations }}"

  - name: The status names a fragmented database, and changes nothing
    prepare: |
      on etcd-1 bash -lec "$patient"'
        for _ in $(seq 10); do head --bytes=1000000 /dev/zero | tr "\0" x | etcdctl put large; done
        etcdctl compact --physical "$(etcdctl get large --write-out=fields | sed -n "s/^\"Revision\" : //p")"'
      # etcd counts pages as unused at a later commit.
      unused() { own $1 put small value; own $1 endpoint status --write-out=json | jq -e '.[0].Status | .dbSize - .dbSizeInUse > 7000000'; }
      for host in etcd-1 etcd-2 etcd-3; do await unused $host; done
    set: {etcd_defrag_megabytes: 2}
    playbook: etcd-status.yml
    args: [-e, etcd_status_strict=true]
    leaves: []
    recap: 0
    says: ["cluster etcd serves, with 3 of 3 members", "NOTE: much of the database of", ./etcd-maintain.yml -l etcd]

  - name: The usage names the largest key and what helps, and changes nothing
    in_test_all: the scenarios adoption and installed
    playbook: etcd-status.yml
    args: [-t, etcd_usage]
    leaves: []
    recap: 0
    says: [LARGEST KEYS, 1000 kB, defragmentation helps]
    omits: [xxxxxxxx, ignoring]
    unaudited: it has changed nothing since the last audit

  - name: The named command defragments it, and installs the schedule
    set: {etcd_defrag_schedule: '2199-01-01 03:00 UTC'}
    playbook: etcd-maintain.yml
    args: [-l, etcd]
    writer: [etcd-1]
    leaves: [autopilot.json, ' revision ']
    alters: [etcd-1 file /etc/etcd/autopilot.json]
    says: [of its database are unused]
    proves: for host in etcd-1 etcd-2 etcd-3; do own $host endpoint status --write-out=json | jq -e '.[0].Status.dbSize | numbers < 5000000'; done

  - name: Jobs follow a new port, and a host that joins gets them
    prepare: |
      {{ shared }}/play {{ bed }} etcd-backup.yml -t etcd_backup_conf \
        -e '{etcd_backup_schedule: 2199-01-01 UTC, etcd_backup_window: 3s, etcd_recording: true, etcd_recording_keep: 36h}'
      members 1 2 3 4
    set: {etcd_port: 2479}
    args: [-e, etcd_init=existing]
    proves: |
      on etcd-4 grep OnCalendar=2199 /etc/systemd/system/etcd-backup.timer
      on etcd-4 grep '"recording_keep": 129600' /etc/etcd/backup.json

  - name: They also follow a root password that a run for one host and one step changes
    set: {etcd_root_password: Third.Root}
    args: [-t, etcd_auth, -l, "{{ addresses[1] }}", -e, etcd_root_password_previous=Next.Root]
    omits: [Third.Root]

  - name: Parts of a cluster are not stopped
    in_test_all: the tests of the refusal partial_stop
    playbook: etcd-maintain.yml
    args: [-t, etcd_stop, -l, "{{ addresses[0] }}"]
    fails: true
    leaves: []
    refuses: [partial_stop]

  - name: Check mode with etcd_clean replaces nothing
    args: [-e, etcd_clean=true, --check, --diff]
    leaves: []

  - name: etcd_clean replaces the cluster, after a last snapshot
    args: [-e, etcd_clean=true]
    says: [cluster etcd is saved in /var/backups/etcd/etcd-]
    leaves: ['.']
    alters: [etcd-2 file /etc/etcd/server.key, etcd-3 process]
    # So the audit expects none of the old keys.
    proves: |
      rm {{ bed_dir }}/etcd.ledger
      all sh -c '! systemctl is-active etcd-recorder && ls /var/backups/etcd/recording/*'

  - name: etcd_purge removes the cluster in spite of etcd_safeguard, and the hosts are as they were
    args: [-t, etcd_purge, -e, etcd_safeguard=true]
    says: [cluster etcd is saved in /var/backups/etcd/etcd-]
    # Directories above the data directory may stay.
    proves: "{{ shared }}/state {{ bed }} | grep -v ' directory /data ' | diff {{ bed_dir }}/fresh -"
    unaudited: there is no cluster
