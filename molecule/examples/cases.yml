---
choose: "{{ ansible_playbook_python }} {{ root }}/molecule/examples/examples.py {{ bed_dir }}"
examples: "{{ bed_dir }}/examples.yml"

steps:
  - name: The roles create a cluster
    prepare: members 1 2 3
    set: {etcd_root_password: Root.Of.Examples, etcd_election_timeout: 5000, etcd_backup_schedule: '2199-01-01 00:00 UTC', etcd_backup_window: 3}
    unaudited: the audit follows the first examples

  - name: The roles install backups
    playbook: etcd-backup.yml
    unaudited: the audit follows the first examples

  - name: The examples that leave the cluster as it is
    prepare: |
      all sh -c 'mkdir /etc/patroni; echo "scope: pg-main" >/etc/patroni/patroni.yml'
      setting good_revision "$(etcdctl etcd-1 put /app/key value --write-out fields | sed -n 's/^"Revision" : //p')"
      {{ choose }} etcd_keys etcd_adopt etcd_backup etcd_cert etcd_conf etcd_consumer etcd_diagnose etcd_info etcd_inventory etcd_maintenance \
        etcd_firewall etcd_kubernetes etcd_usage etcd_kv etcd3 etcd_reboot etcd_password \
        etcd_perf etcd_plan etcd_preflight etcd_release:1 etcd_resolve etcd_service:1 etcd_service:2 etcd_snapshot etcd_storage etcd_monitor
      sed -i "s/ 41200$/ $(sed "s/.* //" {{ bed_dir }}/group_vars/etcd/good_revision.yml)/" {{ examples }}
    playbook: "{{ examples }}"

  - name: A module in a task of its own names its own options
    prepare: |
      {{ choose }} etcd_member:1
      sed -i /login_/d {{ examples }}
    playbook: "{{ examples }}"
    fails: true
    says: [set login_user and login_password]
    omits: [etcd_root_password]

  - name: A snapshot is made of a stopped member's data
    prepare: |
      on etcd-3 sh -c 'systemctl stop etcd; mkdir -p /var/lib/etcd; cp -a /data/etcd/member /var/lib/etcd; systemctl start etcd'
      {{ choose }} etcd_salvage
    playbook: "{{ examples }}"
    args: [-l, "{{ addresses[2] }}"]
    recap: 1
    restore: on etcd-3 rm -r /var/lib/etcd/member
    proves: on etcd-3 sh -c 'etcdutl snapshot status /var/backups/etcd/salvaged/*.db'

  - name: A member is announced
    prepare: "{{ choose }} etcd_member:1"
    playbook: "{{ examples }}"
    unaudited: the member has not started yet

  - name: The role starts it as a learner
    prepare: members 1 2 3 4
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing, -e, etcd_learner=true]
    unaudited: it is a learner

  - name: It is promoted, and removed
    prepare: |
      setting cluster_id "'$(printf %x "$(own etcd-1 member list --write-out fields | sed -n 's/^"ClusterID" : //p')")'"
      setting member_id "'$(id_of etcd-1 etcd-4)'"
      {{ choose }} etcd_member:2 etcd_member:3
    playbook: "{{ examples }}"
    unaudited: the inventory still has it
    proves: prints_nothing id_of etcd-1 etcd-4

  - name: Its data is renamed
    prepare: |
      on etcd-4 systemctl stop etcd
      {{ choose }} etcd_data:1
    playbook: "{{ examples }}"
    args: [-l, "{{ addresses[3] }}"]
    recap: 1
    unaudited: the inventory still has it

  - name: Its data is deleted
    prepare: |
      on etcd-4 sh -c 'mv /data/etcd.* /data/etcd'
      {{ choose }} etcd_data:2
    playbook: "{{ examples }}"
    args: [-l, "{{ addresses[3] }}"]
    recap: 1
    unaudited: the inventory still has it

  - name: A user is added, the password is changed, and the members get a newer release
    prepare: |
      members 1 2 3
      {{ root }}/testbed/etcd/archives {{ bed_dir }}/releases
      archive=$(echo {{ bed_dir }}/releases/etcd-v3.5.*)
      for host in etcd-1 etcd-2 etcd-3; do on $host sh -c 'cat >/root/etcd.tar.gz' <"$archive"; done
      version=${archive##*/etcd-v}
      setting new_version "${version%%-*}"
      {{ choose }} etcd_release:2 etcd_service:3 etcd_release:3 etcd_auth etcd_jobs
    set: {new_password: New.Of.Examples, pg_meta_etcd_password: Meta.Of.Examples}
    playbook: "{{ examples }}"
    unaudited: the inventory has the previous password

  - name: The role agrees with all of it
    set:
      etcd_root_password: New.Of.Examples
      etcd_roles: [{name: pg-meta, permissions: [{permission: readwrite, key: /pg/pg-meta/, prefix: true}]}]
      etcd_users: [{name: pg-meta, password: Meta.Of.Examples, roles: [pg-meta]}]
