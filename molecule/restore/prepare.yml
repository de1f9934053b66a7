---
- name: Create a cluster and a snapshot
  hosts: localhost
  gather_facts: false
  tasks:
    # With a separate directory for the log, both are moved.
    - name: Configure a separate directory for the log
      ansible.builtin.shell:
        cmd: |
          echo 'etcd_config_extra: {wal-dir: /data/log/wal, bcrypt-cost: 4}' >{{ bed_dir }}/group_vars/etcd.yml
          {{ prelude }}
          for host in etcd-1 etcd-2 etcd-3; do on $host install -d -o etcd -g etcd -m 700 /data/log; done
        executable: /bin/bash
      changed_when: true

    - name: Create it
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: {name: The cluster is created}

    - name: Save it, then write more keys
      ansible.builtin.shell:
        cmd: |
          set -o pipefail
          {{ prelude }}
          for key in 1 2 3 4 5; do etcdctl etcd-1 put key$key before; done
          etcdctl etcd-1 role add reader
          etcdctl etcd-1 user add somebody:Secret.1
          on etcd-1 install -d -m 700 /var/backups/etcd
          own etcd-1 snapshot save /var/backups/etcd/it.db
          on etcd-1 test -d /data/log/wal
          on etcd-1 cat /var/backups/etcd/it.db >{{ bed_dir }}/it.db
          etcdctl etcd-1 put key1 after
          etcdctl etcd-1 put key6 after
          own etcd-1 snapshot save /var/backups/etcd/other.db
          # A copy of the database, for users without a snapshot.
          on etcd-1 systemctl stop etcd
          on etcd-1 cp /data/etcd/member/snap/db /var/backups/etcd/copy.db
          on etcd-1 systemctl start etcd
        executable: /bin/bash
      changed_when: true
