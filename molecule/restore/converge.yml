---

- name: A restore, and its rollback
  hosts: localhost
  gather_facts: false
  vars:
    restores: {playbook: etcd-restore.yml, args: [-e, "etcd_snapshot={{ bed_dir }}/it.db"]}
  tasks:
    - name: Restore
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ restores | combine(whole) }}"
        whole:
          name: The cluster is restored from a file on this machine
          predicted: true
          leaves: [' file /etc/etcd/member.json ', ' process ', ' cluster ', ' revision ', ' member ', ' directory /data', ' directory /var', etcd.service.d]
          alters: [' cluster ', 'etcd-3 process ']
          follows: Remove the copy
          says: ['cluster etcd is restored: 3 members with equal hashes, 5 keys, 2 users and 2 roles as in the snapshot', is kept]
          omits: [a real run would fail here]

    - name: Check the cluster, and run again
      ansible.builtin.include_tasks: ../shared/case.yml
      loop:
        - name: A run changes nothing, and the keys are those of the snapshot
          prepare: |
            [[ $(etcdctl etcd-1 get --prefix key --print-value-only | sort | uniq -c) =~ ^\ *5\ before$ ]]
            # No revision is used twice.
            (($(own etcd-1 endpoint status --write-out json | sed 's/.*"revision":\([0-9]*\).*/\1/') > 1000000000))
            for host in etcd-1 etcd-2 etcd-3; do
              [[ $(on $host sh -c 'ls -d /data/etcd.*' | wc -l) == 1 ]]
              on $host sh -c '! ls /var/lib/etcd-restore/.quorum-restore-*'
              on $host sh -c '[ "$(stat -c %a /var/lib/etcd-restore)" = 700 ]'
            done
            etcdctl etcd-1 put key7 later
          leaves: []
          recap: 0

        - name: The previous data is put back
          playbook: etcd-restore.yml
          args: [-t, etcd_rollback]
          leaves: ['.']
          says: [cluster etcd has its previous data back]

        - name: The cluster has the writes from before the restore, and not those after it
          prepare: |
            [[ $(etcdctl etcd-2 get key1 --print-value-only) == after && -n $(etcdctl etcd-2 get key6) ]]
            prints_nothing etcdctl etcd-2 get key7
          leaves: []
          recap: 0

        - name: All data is lost
          prepare: |
            for host in etcd-1 etcd-2 etcd-3; do on $host systemctl kill --signal=KILL etcd; on $host systemctl stop etcd; done
            for host in etcd-1 etcd-2 etcd-3; do on $host sh -c 'rm -rf /data'; done
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ bed_dir }}/it.db"]
          leaves: ['.']
          says: [cluster etcd is restored]

        - name: Lost data cannot be put back
          playbook: etcd-restore.yml
          args: [-t, etcd_rollback]
          fails: true
          leaves: []
          says: ["{{ addresses[2] }} had no data before the restore", that restore is complete]

        - name: The root password is changed
          playbook: etcd.yml
          args: [-e, etcd_root_password=Other.Pass1, -e, etcd_root_password_previous=Etcd.Root]

        - name: A restore reports another root password, and still records the members and starts what is bound to them
          prepare: |
            on etcd-1 sh -ec 'printf "%s\n" "[Unit]" BindsTo=etcd.service After=etcd.service "[Service]" "ExecStart=/bin/sleep infinity" \
              >/run/systemd/system/bound.service; systemctl daemon-reload; systemctl start bound'
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", -e, etcd_root_password=Other.Pass1]
          says: [its root password is that of the snapshot, "./etcd.yml -e etcd_root_password_previous="]
          proves: |
            all test -e /etc/etcd/member.json
            await on etcd-1 systemctl is-active bound
            on etcd-1 systemctl stop bound

        - name: The command in its message solves that
          playbook: etcd.yml
          args: [-e, etcd_root_password=Other.Pass1, -e, etcd_root_password_previous=Etcd.Root]

        - name: With etcd_root_password_previous, the restore changes the password
          playbook: etcd-restore.yml
          args: [-e, "etcd_snapshot={{ bed_dir }}/it.db", -e, etcd_root_password=Other.Pass1, -e, etcd_root_password_previous=Etcd.Root]
          says: [cluster etcd is restored]
          omits: [its root password is that of the snapshot]

        - name: A run then changes nothing
          playbook: etcd.yml
          args: [-e, etcd_root_password=Other.Pass1]
          recap: 0

        - name: The root password is changed back
          playbook: etcd.yml
          args: [-e, etcd_root_password_previous=Other.Pass1]
      loop_control:
        loop_var: case
        label: "{{ case.name }}"
