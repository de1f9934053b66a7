---
fast: &fast [--skip-tags, etcd_pause]
# The beginning of the hosts' later addresses. The steps are rendered before the hosts move.
moved: "{{ addresses[0] | regex_replace('[0-9]+$', '2') }}"
has: |
  has() { local host; for host in etcd-1 etcd-2 etcd-3; do [[ $(own $host get --print-value-only "$1") == "$2" ]]; done; }

steps:
  # A backup would write its claim.
  - name: A cluster is created
    set: {etcd_backup_schedule: false, etcd_drill_schedule: false}
    unaudited: &empty the audit would write a key

  - name: Its snapshot without any key is restored
    prepare: own etcd-1 snapshot save /root/empty.db
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/root/empty.db", --skip-tags, etcd_pause]
    says: ["(revision 1, 0 keys", "3 members with equal hashes, 0 keys"]
    unaudited: *empty

  - name: All members get new addresses, and keep their last write
    prepare: |
      etcdctl etcd-1 put /moved last
      all systemctl kill --signal=STOP etcd
      for n in 1 2 3; do {{ testbed }} move {{ bed }} etcd-$n {{ moved }}$n; done
      all systemctl kill --signal=KILL etcd
    playbook: etcd-recover.yml
    args: *fast
    says: [addresses that they no longer have, cluster etcd is restored]
    proves: "{{ has }} has /moved last"

  - name: Renamed data is named, and the printed commands bring it back
    prepare: all sh -c 'systemctl stop etcd; mv /data/etcd /data/before'
    playbook: etcd-recover.yml
    fails: true
    refuses: [data_displaced]
    says: ["/data/before/member on {{ moved }}1 has"]
    proves: all sh -c "$(printed | tr -s '\n ' ' ' | grep -o 'mkdir -p -m 700 [^;]*' | head -1)"

  - name: The cluster serves that data again
    playbook: etcd-recover.yml
    args: *fast
    proves: "{{ has }} has /moved last"

  - name: Of three clusters of one, the user has to choose
    prepare: |
      own etcd-1 snapshot save /root/all.db
      on etcd-1 cat /root/all.db >{{ bed_dir }}/all.db
      all systemctl stop etcd
      for host in etcd-1 etcd-2 etcd-3; do
        url=https://$(<{{ bed_dir }}/$host/address):2380
        on $host sh -ec "cat >/root/all.db; rm -r /data/etcd /etc/etcd/member.json
          ETCDCTL_API=3 \$(command -v etcdutl || command -v etcdctl) snapshot restore /root/all.db --data-dir /data/etcd \
            --name $host --initial-cluster $host=$url --initial-advertise-peer-urls $url
          chown -R etcd: /data/etcd; systemctl start etcd" <{{ bed_dir }}/all.db
        await own $host put /whose $host
      done
    playbook: etcd-recover.yml
    fails: true
    refuses: [split_cluster]
    says: [each have a cluster of their own, "-e etcd_recover_from={{ moved }}2"]

  - name: The others join the chosen one
    playbook: etcd-recover.yml
    args: [-e, "etcd_recover_from={{ moved }}2", --skip-tags, etcd_pause]
    proves: "{{ has }} has /whose etcd-2"
    # The restore by hand has deleted the chosen host's member.json, which only etcd.yml writes for a member that serves.
    pending: true

  - name: The quota is small
    set: {etcd_quota_backend_bytes: 8000000}
    proves: |
      on etcd-1 sh -c 'head -c 600000 /dev/urandom | base64 -w 0 >/var/tmp/large'
    unaudited: the next step fills the cluster

  - name: NOSPACE ends after a snapshot with the earlier values
    prepare: |
      etcdctl etcd-1 put /history earlier -w json | jq .header.revision >{{ bed_dir }}/earlier
      etcdctl etcd-1 put /history later
      fill() { on etcd-1 bash -lc 'etcdctl put /large </var/tmp/large; etcdctl alarm list | grep NOSPACE'; }
      await fill
    playbook: etcd-recover.yml
    args: *fast
    proves: |
      all sh -c 'cat /var/backups/etcd/compaction-etcd-*.db 2>/dev/null || :' >{{ bed_dir }}/history.db
      [[ $({{ root }}/target/debug/quorum-etcd get /history --from {{ bed_dir }}/history.db --at "$(<{{ bed_dir }}/earlier)") == earlier ]]

  - name: The last snapshot has every write that was acknowledged during the removal
    prepare: |
      on etcd-2 systemd-run --unit writer bash -lc 'for n in $(seq 9999); do etcdctl put /written/$n x && echo /written/$n >>/root/acknowledged; done'
      await on etcd-2 test -s /root/acknowledged
    restore: on etcd-2 systemctl stop writer
    playbook: etcd-rm.yml
    args: [-e, etcd_force=in_use, -e, etcd_rm_snapshot_dir=/srv/last, --skip-tags, etcd_pause]
    says: [cluster etcd is saved in /srv/last/etcd-]
    proves: |
      all sh -c 'cat /srv/last/*.db 2>/dev/null || :' >{{ bed_dir }}/last.db
      {{ root }}/target/debug/quorum-etcd ls /written/ --from {{ bed_dir }}/last.db | grep -o '/written/[0-9][0-9]*' | sort >{{ bed_dir }}/saved
      on etcd-2 cat /root/acknowledged | sort | comm -23 - {{ bed_dir }}/saved | diff /dev/null -
    unaudited: there is no cluster
