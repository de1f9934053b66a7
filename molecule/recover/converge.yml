---
- name: Lost members in a cluster with a quorum
  hosts: localhost
  gather_facts: false
  vars:
    elsewhere: [' member [0-9a-f]+, ', ' revision ']
  tasks:
    - name: Recover
      ansible.builtin.include_tasks: case.yml
      loop:
        - name: A stopped member is started
          prepare: on etcd-2 systemctl stop etcd
          leaves: ['^etcd-2 ']
          omits: [keeps the data of member]

        - name: Check mode predicts the repair of missing data
          prepare: on etcd-2 sh -c 'systemctl stop etcd; rm -rf /data/etcd'
          args: [--check, --diff]
          leaves: []
          kept: false
          says: ["the data of etcd-2", "is gone", "{{ addresses[1] }} would join cluster etcd again"]

        - name: Missing data is copied from the other members
          leaves: "{{ ['^etcd-2 '] + elsewhere }}"
          alters: [", started, etcd-2, https://{{ addresses[1] }}:2380"]

        - name: A damaged log
          prepare: |
            on etcd-3 sh -c 'systemctl stop etcd; dd if=/dev/urandom of=$(ls /data/etcd/member/wal/*.wal | head -n 1) bs=1 seek=600 count=200 conv=notrunc'
          leaves: "{{ ['^etcd-3 '] + elsewhere }}"
          alters: ["etcd-3 directory /data/etcd."]
          says: [the data of etcd-3, is damaged, "{{ addresses[2] }} keeps the data of member"]

        - name: A damaged database
          prepare: |
            on etcd-1 sh -c 'systemctl stop etcd; dd if=/dev/urandom of=/data/etcd/member/snap/db bs=4096 count=2 conv=notrunc'
          leaves: "{{ ['^etcd-1 '] + elsewhere }}"
          says: [the data of etcd-1, is damaged]

        - name: A member whose data differs
          prepare: |
            etcdctl etcd-1 put /odd AAAAneedleAAAA
            own etcd-2 get /odd; on etcd-2 sh -c 'systemctl stop etcd; f=/data/etcd/member/snap/db
              for at in $(grep -abo AAAAneedleAAAA $f | cut -d: -f1); do printf B | dd of=$f bs=1 seek=$at conv=notrunc; done
              systemctl start etcd'
            await own etcd-2 endpoint health
          leaves: "{{ ['^etcd-2 '] + elsewhere }}"
          says: [the data of etcd-2, differs from that of the others]

        - name: Members get a setting to compare their data
          playbook: etcd.yml
          args: ["-e", "{{ users | combine({'etcd_config_extra': {checks: '1s'}}) | to_json }}"]

        - name: A member with other data, and the alarm CORRUPT, which the status names
          prepare: |
            etcdctl etcd-1 put /odd AAAAneedleAAAA
            lead etcd-1 etcd-2 etcd-3
            own etcd-2 get /odd; on etcd-2 sh -c 'systemctl stop etcd; f=/data/etcd/member/snap/db
              for at in $(grep -abo AAAAneedleAAAA $f | cut -d: -f1); do printf C | dd of=$f bs=1 seek=$at conv=notrunc; done
              systemctl start etcd'
            alarmed() { etcdctl etcd-1 alarm list | grep -q CORRUPT; }
            await alarmed
            INVENTORY='' SETTINGS='' "{{ shared }}/play" "{{ bed }}" etcd-status.yml | tr --delete '[:space:]' |
              grep --quiet CRITICAL:clusteretcdhasthealarmCORRUPT,somembershavedifferentdata:./etcd-recover.yml
          args: ["-e", "{{ users | combine({'etcd_config_extra': {checks: '1s'}}) | to_json }}"]
          leaves: "{{ ['^etcd-2 '] + elsewhere }}"
          says: [the data of etcd-2, differs from that of the others, disarm the alarm CORRUPT]

        - name: The setting is removed
          playbook: etcd.yml
          args: ["-e", "{{ users | to_json }}"]

        - name: After all repairs, etcd.yml changes nothing
          playbook: etcd.yml
          args: ["-e", "{{ users | to_json }}"]
          leaves: []
          recap: 0
      vars:
        checks: "{{ 'experimental-corrupt-check-time' if etcd in ['package', '3.5'] else 'corrupt-check-time' }}"
        users:
          etcd_users: [{name: app, password: App.Secret, roles: [app]}]
          etcd_roles: [{name: app, permissions: [{key: /app/, prefix: true, permission: readwrite}]}]
      loop_control:
        loop_var: recovery
        label: "{{ recovery.name }}"

- name: A cluster that is out of space
  hosts: localhost
  gather_facts: false
  vars:
    small: {etcd_config_extra: {quota-backend-bytes: 40000000}}
    # A write may also fail because the machine is busy.
    fill: |
      fill() {
        on etcd-1 bash -lc "for i in \$(seq 400); do
          etcdctl put $1 </var/tmp/large || ! etcdctl alarm list | grep NOSPACE || exit 0
        done; exit 1"
      }
  tasks:
    - name: Recover
      ansible.builtin.include_tasks: case.yml
      loop:
        - name: A small quota
          playbook: etcd.yml
          args: ["-e", "{{ small | to_json }}"]

        - name: Space is freed
          prepare: |
            on etcd-1 sh -c 'head -c 262500 /dev/urandom | base64 -w 0 >/var/tmp/large'
            {{ fill }}
            fill large
          args: ["-e", "{{ small | to_json }}"]
          leaves: ['^etcd-[123] (process|revision)', ' revision ']
          says: [has the alarm NOSPACE, /var/backups/etcd/compaction-etcd-]

        - name: The cluster accepts writes again
          prepare: etcdctl etcd-1 put /written again
          args: ["-e", "{{ small | to_json }}"]
          leaves: []
          recap: 0
          says: [no problems found in etcd]

        - name: A quota that is smaller than the database
          prepare: |
            {{ fill }}
            fill 'large-$i'
          playbook: etcd.yml
          args: ["-e", "{{ {'etcd_config_extra': {'quota-backend-bytes': 20000000}} | to_json }}"]
          kept: false

        - name: The quota is reported, and the alarm stays
          fails: true
          kept: false
          says: [databases are larger than the quota that the members run with, a quota of 20000000, raise etcd_quota_backend_bytes]

        - name: The small quota again
          playbook: etcd.yml
          args: ["-e", "{{ small | to_json }}"]
          kept: false

        - name: A nearly full database is a warning
          says: [has the alarm NOSPACE, raise etcd_quota_backend_bytes]
          restore: etcdctl etcd-1 del --prefix large

        - name: The usual quota
          playbook: etcd.yml
      loop_control:
        loop_var: recovery
        label: "{{ recovery.name }}"

- name: Clusters that have lost their quorum
  hosts: localhost
  gather_facts: false
  vars:
    # Do not wait long for unreachable hosts, and members that do not start.
    soon: [--timeout, '10', -e, etcd_timeout=10]
    from_first: "{{ ['-e', 'etcd_recover_from=' ~ addresses[0]] + soon }}"
  tasks:
    - name: Recover
      ansible.builtin.include_tasks: case.yml
      loop:
        - name: Of three members, one is damaged and one is unreachable
          unasked: true
          prepare: |
            own etcd-1 snapshot save /var/tmp/kept.db
            # The leader asks its peers for their versions every four seconds, and the missing answer then blocks its exit.
            lead etcd-1 etcd-2 etcd-3
            sleep 5
            {{ testbed }} power-cut {{ bed }} etcd-3
            sleep 5
            own etcd-1 put /last words
            on etcd-2 sh -c 'systemctl stop etcd; f=$(ls /data/etcd/member/wal/*.wal | head -n 1)
              dd if=/dev/urandom of=$f bs=1 count=200 conv=notrunc'
            rm -f {{ bed_dir }}/connections/*
          args: "{{ soon }}"
          fails: true
          leaves: ['^etcd-2 ']
          kept: false
          says: [cluster etcd has lost its quorum, "{{ addresses[2] }}", ./etcd-recover.yml -e etcd_snapshot=FILE, "-e etcd_recover_from={{ addresses[0] }}"]

        - name: Check mode predicts force-new-cluster
          unasked: true
          args: "{{ from_first + ['-e', 'etcd_force=unreachable,damaged', '--check', '--diff'] }}"
          fails: true
          leaves: []
          kept: false
          says: [with force-new-cluster]

        - name: One member continues, another one joins it, and the unreachable host is reported
          unasked: true
          args: [-e, "etcd_recover_from={{ addresses[0] }}", --timeout, '10', -e, "etcd_force=unreachable,damaged"]
          fails: true
          leaves: ['^etcd-[12] ', ' member ', ' revision ']
          alters: ["etcd-2 directory /data/etcd."]
          kept: false
          says: ["{{ addresses[2] }} cannot be reached over SSH, and is not a member of cluster etcd", "{{ addresses[1] }} keeps the data of member"]
          restore: |
            for host in etcd-1 etcd-2; do
              [[ $(own $host get /last --print-value-only) == words ]]
              on $host test ! -e /data/etcd/member/alone
              on $host sh -c '! grep -rq force-new-cluster /etc/etcd /run/etcd && [ ! -e /run/etcd.alone ]'
            done

        - name: A host that comes back with old data joins the new cluster
          prepare: |
            {{ testbed }} power-on {{ bed }} etcd-3
          leaves: ['^etcd-3 ', ' member ', ' revision ']
          alters: ["etcd-3 directory /data/etcd."]
          says: ["{{ addresses[2] }} is no longer in the member list of cluster etcd"]

        - name: A member with an interrupted force-new-cluster is not started
          prepare: on etcd-2 sh -c 'systemctl stop etcd; touch /data/etcd/member/alone'
          playbook: etcd.yml
          fails: true
          leaves: []
          kept: false
          says: ["force-new-cluster was interrupted or failed on {{ addresses[1] }} of cluster etcd", ./etcd-recover.yml]

        - name: It is recreated from the others
          leaves: ['^etcd-2 ', ' member ', ' revision ']
          alters: ["etcd-2 directory /data/etcd."]
          says: ["force-new-cluster was interrupted or failed for etcd-2"]
          restore: on etcd-2 test ! -e /data/etcd/member/alone

        - name: A member that runs without a quorum is not in use
          unasked: true
          prepare: for host in etcd-2 etcd-3; do on $host sh -c 'systemctl stop etcd; rm -rf /data/etcd'; done
          args: "{{ ['-e', 'etcd_snapshot=' ~ addresses[0] ~ ':/var/tmp/kept.db', '--check'] + soon }}"
          leaves: []
          kept: false
          says: [cluster etcd has lost its quorum, restore the snapshot]

        - name: All data is lost
          prepare: on etcd-1 sh -c 'systemctl stop etcd; rm -rf /data/etcd'
          fails: true
          leaves: []
          kept: false
          says: [all data of cluster etcd is lost, ./etcd-recover.yml -e etcd_snapshot=latest]

        - name: Check mode predicts the restore
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/tmp/kept.db", --check, --diff]
          leaves: []
          kept: false
          says: [all data of cluster etcd is lost, restore the snapshot]

        - name: The snapshot is restored
          args: [-e, "etcd_snapshot={{ addresses[0] }}:/var/tmp/kept.db"]
          says: [all data of cluster etcd is lost]
      loop_control:
        loop_var: recovery
        label: "{{ recovery.name }}"
