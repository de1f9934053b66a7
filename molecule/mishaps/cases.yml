---
functions: |
  hosts() { {{ root }}/testbed/hosts "$1" {{ bed }} "${@:2}"; }
  has() { [[ $(own etcd-2 get --prefix /users --keys-only | xargs) == "$*" ]]; }
saved: "etcd_snapshot={{ bed_dir }}/it.db"

steps:
  - name: A cluster records without scheduled backups
    set: {etcd_recording: true, etcd_backup_schedule: false}
    proves: all systemctl is-active etcd-recorder; all test ! -e /etc/systemd/system/etcd-backup.timer

  - name: An age names a time in the recording
    prepare: etcdctl etcd-1 put /users/1 one; etcdctl etcd-1 put /users/10 ten; sleep 12; etcdctl etcd-1 put later write
    playbook: etcd-backup.yml
    args: [-t, etcd_fetch, -e, etcd_restore_time=10s]
    proves: cp {{ bed_dir }}/files/backups/*.db {{ bed_dir }}/it.db
    unaudited: &unchanged no member has changed

  - name: A drill leaves nothing for the next run to remove
    playbook: etcd-backup.yml
    args: [-t, etcd_drill, -e, etcd_snapshot=latest]
    proves: "{{ shared }}/play {{ bed }} etcd.yml --check | grep --count ' changed=0 ' | grep 3"
    unaudited: *unchanged

  - name: After a compaction, an undo still leaves a key that was deleted again
    prepare: |
      revision() { etcdctl etcd-1 "$@" -w json | jq .header.revision; }
      row=$(revision del --prefix /users)
      etcdctl etcd-1 put /users/10 again; etcdctl etcd-1 del /users/10
      etcdctl etcd-1 compact --physical "$(revision put later again)"
      echo "{etcd_restore_until: $row, etcd_restore_revision: $((row - 1))}" >{{ bed_dir }}/row.yml
    playbook: etcd-restore.yml
    args: [-t, etcd_keys, -e, etcd_restore_prefix=/users/, -e, "@{{ bed_dir }}/row.yml"]
    says: [1 changed after revision]
    omits: [perhaps deleted again]
    proves: "{{ functions }} has /users/1"
    unaudited: *unchanged

  - name: A recorder logs in to another host once, not for each upload
    prepare: |
      for host in etcd-{1,2,3}; do
        on $host sh -c 'umask 077; cat >/root/.ssh/id_ed25519; echo StrictHostKeyChecking accept-new >/root/.ssh/config' <{{ bed_dir }}/key
      done
    args: [-e, '{"etcd_backup_copy_to": [{"path": "root@{{ addresses[2] }}:/srv/copies", "plain": true}]}']
    proves: |
      logins() { on etcd-3 journalctl --quiet --grep 'Accepted publickey .* from {{ addresses[0] }} ' | wc -l; }
      is_copied() { on etcd-3 ls /srv/copies/recording | grep -- "-$1-"; }
      write() { await is_copied "$(etcdctl etcd-1 put later write -w json | jq .header.revision)"; }
      lead etcd-{1,2,3}; write; write
      before=$(logins)
      write; write; write
      ((before > 0 && $(logins) == before))
      {{ shared }}/play {{ bed }} etcd-backup.yml -t etcd_backup_conf
    unaudited: the inventory does not have that destination

  - name: One key is put back while the first host is off, and the disk of the second is full
    prepare: |
      {{ functions }} etcdctl etcd-1 del --prefix /users
      on etcd-2 mount -t tmpfs -o size=8k tmpfs /var/backups/etcd
      hosts power-cut etcd-1
    playbook: etcd-restore.yml
    args: [-t, etcd_keys, -e, "{{ saved }}", -e, etcd_restore_key=/users/1]
    restore: "{{ functions }} hosts power-on etcd-1; on etcd-2 umount --lazy /var/backups/etcd"
    proves: "{{ functions }} has /users/1"
    unaudited: *unchanged

  - name: A restored data directory keeps its attributes
    prepare: on etcd-1 sh -c 'echo "t /data/etcd - - - - user.label=etcd" | systemd-tmpfiles --create -; stat -c %i /data/etcd >/root/inode'
    playbook: etcd-restore.yml
    args: [-e, "{{ saved }}", --skip-tags, etcd_pause]
    proves: "{{ functions }} has /users/1 /users/10; on etcd-1 sh -c 'stat -c %i /data/etcd | diff /root/inode -'"

  - name: The run ends although a host loses power during its restart, and SSH has no keepalives
    prepare: |
      {{ functions }} pid=$(on etcd-3 systemctl show --value --property MainPID etcd)
      on etcd-3 sh -c 'mkdir /run/systemd/system/etcd.service.d; printf "[Service]\nExecStopPost=sleep 15" >/run/systemd/system/etcd.service.d/slow.conf'
      on etcd-3 systemctl daemon-reload
      (await on etcd-3 test ! -e /proc/$pid; hosts cut etcd-3; hosts power-cut etcd-3) &>/dev/null &
    set: {etcd_quota_backend_bytes: 3GiB}
    args: [-l, "{{ addresses[2] }}", -e, etcd_timeout=20, -e, '{"ansible_ssh_args": "-C -o ControlMaster=auto -o ControlPersist=60s"}']
    fails: true
    says: [UNREACHABLE]
    restore: "{{ functions }} hosts power-on etcd-3"

  - name: A run that removes the recorder says so
    set: {etcd_recording: false}
    says: [recovery to a time ends]
    proves: all test ! -e /etc/etcd/backup.json

  - name: The cluster is removed
    playbook: etcd-rm.yml
    args: [--skip-tags, etcd_pause]
    unaudited: &gone there is no cluster

  - name: Check mode predicts a new one
    args: [--check]
    says: [create cluster etcd]
    unaudited: *gone

  - name: No cluster takes the place of a member that fails at each start
    prepare: |
      on etcd-1 sh -ec 'printf "%s\n" [Service] Type=notify Restart=always RestartSec=5 "ExecStartPre=test ! -e /root/broken" \
          "ExecStart=/usr/bin/etcd --data-dir /srv/milvus" >/etc/systemd/system/milvus-etcd.service
        systemctl start milvus-etcd; etcdctl put key value; touch /root/broken; ! systemctl restart milvus-etcd'
    fails: true
    refuses: [foreign_instance]
    says: ["unit milvus-etcd.service, data directory /srv/milvus (1 key)"]
