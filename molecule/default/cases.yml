---
configurations: [etcd-1 file /etc/etcd/etcd.conf, etcd-2 file /etc/etcd/etcd.conf, etcd-3 file /etc/etcd/etcd.conf]
processes: [etcd-1 process, etcd-2 process, etcd-3 process]
count_snapshots: for host in etcd-{1..4}; do on $host ls /var/backups/etcd; done | wc -l

steps:
  - name: After a power cut, a member starts by itself, and a run ends with the plan
    prepare: |
      {{ testbed }} power-cut {{ bed }} etcd-1
      {{ testbed }} power-on {{ bed }} etcd-1
      await on etcd-1 systemctl is-active --quiet etcd
      await own etcd-1 get /
      # It needs no options, no login shell and no job.
      await on etcd-1 quorum-etcd status --quiet
    leaves: []
    recap: 0
    omits: [Enable authentication, Write directories]

  - name: A run for one host, which writes no password that etcd does not have
    set: {etcd_heartbeat_interval: 150}
    args: [-t, etcd_conf, -l, "{{ addresses[1] }}", -e, etcd_root_password=Not.Yet]
    says: ["/etc/etcd/etcd.pass stays as it is on {{ addresses[1] }}"]
    leaves: [etcd-2 file /etc/etcd/etcd.conf]
    alters: [etcd-2 file /etc/etcd/etcd.conf]
    recap: 1
    omits: ["{{ addresses[0] }} :", "{{ addresses[2] }} :"]
    pending: true

  - name: etcd_conf writes the files, restarts nothing, and reports what a restart would apply
    prepare: on etcd-2 sh -c 'chmod 666 /etc/etcd/etcd.pass; chown etcd /etc/etcd/etcd.conf; rm /etc/profile.d/etcdctl.sh'
    args: [-t, etcd_conf]
    leaves: [file /etc/etcd/etcd.conf, etcd-2 file]
    alters: "{{ configurations + ['etcd-2 file /etc/etcd/etcd.pass root:etcd 640', 'etcd-2 file /etc/profile.d/etcdctl.sh root:root 755'] }}"
    recap: 3
    says: [applies these keys only after a restart, heartbeat-interval]
    pending: true

  - name: Members restart one by one, the leader last, after it has transferred its leadership
    prepare: lead etcd-1 etcd-2 etcd-3
    args: [-t, "etcd_config,etcd_launch"]
    writer: [etcd-1]
    leaves: [process, revision]
    alters: "{{ processes }}"
    proves: "{{ shared }}/restarts {{ bed }} etcd-1,etcd-2,etcd-3"

  - name: A host joins, and the others do not restart
    prepare: members 1 2 3 4
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]
    writer: [etcd-1]
    leaves: ['^etcd-4 ', ' member [0-9a-f]+, ', ' revision ', ' file /etc/etcd/(etcd.conf|backup.json|autopilot.json) ', ' file /etc/profile.d/etcdctl.sh ']

  - name: A snapshot is taken and fetched
    # The audit expects exactly the writes in the ledger.
    prepare: cp {{ bed_dir }}/etcd.ledger {{ bed_dir }}/it.ledger
    set: {etcd_backup_schedule: '2199-01-01 00:00 UTC', etcd_backup_window: 3}
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_fetch"]
    says: [took /var/backups/etcd/etcd-etcd-]
    proves: |
      cp {{ bed_dir }}/files/backups/etcd-etcd-*.db {{ bed_dir }}/it.db
      test -s {{ bed_dir }}/files/pki/passwords/etcd
      staged files | diff /dev/null -

  - name: A restore brings deleted keys back, and drops later ones
    prepare: etcdctl etcd-1 del "$(head -n 1 {{ bed_dir }}/it.ledger)"
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", --skip-tags, etcd_pause]
    says: ['cluster etcd is restored: 4 members with equal hashes']
    proves: cp {{ bed_dir }}/it.ledger {{ bed_dir }}/etcd.ledger

  - name: No key of a protected cluster is deleted
    playbook: etcd-restore.yml
    args: [-t, etcd_keys, -e, "etcd_snapshot={{ bed_dir }}/it.db", -e, etcd_restore_prefix=/audit/, -e, etcd_restore_delete=true,
           -e, etcd_safeguard=true]
    fails: true
    refuses: [restore_safeguard]
    leaves: []
    says: ["etcd_safeguard is true on {{ addresses[0] }}", -e etcd_safeguard=false]

  - name: A protected cluster
    playbook: etcd-rm.yml
    args: [-e, etcd_safeguard=true]
    fails: true
    leaves: []
    refuses: [remove_safeguard]
    says: [-e etcd_safeguard=false]

  - name: A safeguard that Ansible has not loaded
    prepare: |
      mkdir -p {{ bed_dir }}/project/group_vars
      echo 'etcd_safeguard: true' >{{ bed_dir }}/project/group_vars/etcd.yml
      echo '- import_playbook: quorum.etcd.etcd_rm' >{{ bed_dir }}/project/remove.yml
    playbook: "{{ bed_dir }}/project/remove.yml"
    fails: true
    refuses: [variables_not_loaded]
    leaves: []
    says: [which set etcd_safeguard for these hosts, "ANSIBLE_PLAYBOOK_DIR={{ bed_dir }}/project"]

  - name: The cluster is removed with its timers, and its backups are kept
    prepare: "{{ count_snapshots }} >{{ bed_dir }}/snapshots"
    playbook: etcd-rm.yml
    args: [-e, etcd_rm_snapshot_dir=/srv/last, --skip-tags, etcd_pause]
    says: [cluster etcd is saved in /srv/last/etcd-]
    proves: |
      (($({{ count_snapshots }}) == $(<{{ bed_dir }}/snapshots)))
      [[ $(for host in etcd-{1..4}; do on $host find /srv -path '/srv/last/etcd-*.db'; done | wc -l) == 1 ]]
      all find /etc/systemd/system /usr/local/bin -path '*etcd*' ! -type d | diff /dev/null -
    unaudited: there is no cluster
