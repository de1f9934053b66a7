---
# A running cluster. Refusals change nothing.
cases:
  - name: No snapshot
    args: []
    says: [etcd_snapshot is not set, "-e etcd_snapshot=HOST:/FILE"]

  - name: A missing snapshot
    args: [-e, "etcd_snapshot={{ addresses[1] }}:/var/backups/etcd/it.db"]
    says: ["on {{ addresses[1] }}: cannot verify", No such file, "etcd_snapshot=HOST:/FILE"]

  - name: A snapshot on an unknown host
    args: [-e, "etcd_snapshot=etcd-9:/var/backups/etcd/it.db"]
    says: [etcd-9 in etcd_snapshot is not a host in the inventory, HOST:/FILE]

  - name: A copy of a database, which has no hash
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/backups/etcd/copy.db"]
    says: ["it has no SHA-256", -e etcd_force=unhashed]

  - name: A protected cluster
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", -e, etcd_safeguard=true]
    says: ["etcd_safeguard is true on {{ addresses[0] }}", -e etcd_safeguard=false]

  - name: A cluster in use
    prepare: |
      lease=$(etcdctl etcd-1 lease grant 600 | sed 's/^lease \([0-9a-f]*\) .*/\1/')
      etcdctl etcd-1 put --lease $lease /service/pg-main/leader pg-main-1
    restore: |
      for lease in $(etcdctl etcd-1 lease list | grep -v '^found'); do etcdctl etcd-1 lease revoke $lease; done
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db"]
    says: [cluster etcd is in use, pg-main, 1 live lease, -e etcd_force=in_use]

  - name: Some hosts of a cluster
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", -l, "{{ addresses[0] }}"]
    says: ["{{ addresses[1] }}, {{ addresses[2] }} of cluster etcd is left out of the run"]

  - name: An unreachable host
    prepare: |
      {{ testbed }} cut {{ bed }} etcd-3
      rm -f {{ bed_dir }}/connections/*
      await own etcd-1 get /
    restore: |
      {{ testbed }} reconnect {{ bed }} etcd-3
      await own etcd-3 endpoint health
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", --timeout, '10']
    says: ["{{ addresses[2] }} cannot be reached"]

  - name: A host without the tool
    prepare: on etcd-2 sh -c 'for tool in etcdutl etcdctl; do ! path=$(command -v $tool) || mv $path $path.away; done'
    restore: on etcd-2 sh -c 'for path in /usr/bin/etcd*.away /usr/local/bin/etcd*.away; do [ ! -e $path ] || mv $path ${path%.away}; done'
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db"]
    says: [cluster etcd is as it was, "{{ addresses[1] }}: there is no etcdutl on this host", run the same command again]

  - name: A host without etcd's user
    prepare: on etcd-2 sed -i.kept s/^etcd:/former:/ /etc/passwd
    restore: on etcd-2 mv /etc/passwd.kept /etc/passwd
    args: [-e, "etcd_snapshot={{ bed_dir }}/it.db"]
    says: [cluster etcd is as it was, "{{ addresses[1] }}: ", this host has no user etcd]
    omits: [Send the snapshot]

  - name: The copy of another restore
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/lib/etcd-restore/.quorum-restore-0123456789abcdef.db"]
    says: [rename it first]

  - name: A rollback without a restore
    args: [-t, etcd_rollback]
    says: [nothing to roll back]
