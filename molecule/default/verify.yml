---
- name: Verify
  hosts: localhost
  gather_facts: false
  vars:
    intended:
      - file /etc/etcd/autopilot.json root:root 644
      - file /etc/etcd/backup.json root:root 644
      - file /etc/etcd/ca.crt root:etcd 644
      - file /etc/etcd/etcd.conf root:etcd 640
      - file /etc/etcd/etcd.pass root:etcd 640
      - file /etc/etcd/member.json root:etcd 640
      - file /etc/etcd/server.crt root:etcd 644
      - file /etc/etcd/server.key root:etcd 640
      - file /etc/profile.d/etcdctl.sh root:root 755
      - file /etc/systemd/system/etcd.service root:root 644
      - file /etc/systemd/system/etcd-autopilot.service root:root 644
      - file /etc/systemd/system/etcd-autopilot.timer root:root 644
      - file /etc/systemd/system/etcd-backup.service root:root 644
      - file /etc/systemd/system/etcd-backup.timer root:root 644
      - file /etc/systemd/system/etcd-drill.service root:root 644
      - file /etc/systemd/system/etcd-drill.timer root:root 644
      - link /etc/systemd/system/timers.target.wants/etcd-autopilot.timer /etc/systemd/system/etcd-autopilot.timer
      - link /etc/systemd/system/timers.target.wants/etcd-backup.timer /etc/systemd/system/etcd-backup.timer
      - link /etc/systemd/system/timers.target.wants/etcd-drill.timer /etc/systemd/system/etcd-drill.timer
      - link /etc/systemd/system/multi-user.target.wants/etcd.service /etc/systemd/system/etcd.service
      - directory /etc/etcd root:root 755
      - directory /data root:root 755
      - directory /data/etcd etcd:etcd 700
      - unit loaded active enabled
  tasks:
    - name: Audit
      ansible.builtin.command: "{{ root }}/target/debug/etcd-audit {{ bed }} --changes"
      changed_when: false

    - name: Inspect the hosts
      ansible.builtin.command: "{{ shared }}/state {{ bed }} etcd-1 etcd-2 etcd-3"
      changed_when: false
      register: state

    - name: Files, directories, unit and process are as documented, and there is nothing else
      ansible.builtin.assert:
        that:
          - missing | length == 0
          - state.stdout_lines | select('match', '[^ ]+ (file|link) ') | length == 3 * intended | select('match', 'file|link') | length
          - state.stdout_lines | select('search', ' process [0-9]+ of etcd ') | length == 3
        fail_msg: "{{ missing }}\n{{ state.stdout }}"
        quiet: true
      vars:
        missing: "{{ ['etcd-1', 'etcd-2', 'etcd-3'] | product(intended) | map('join', ' ') | reject('in', state.stdout) }}"

    - name: The configuration cannot create the cluster again
      ansible.builtin.command: "{{ testbed }} exec {{ bed }} {{ item }} grep -x 'initial-cluster-state: existing' /etc/etcd/etcd.conf"
      loop: [etcd-1, etcd-2, etcd-3]
      changed_when: false

    - name: With no variable set, the members save a snapshot each hour, and it passes the weekly drill
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          {{ prelude }}
          all grep -qxF 'OnCalendar=*-*-* *:17:00 UTC' /etc/systemd/system/etcd-backup.timer
          all grep -qxF 'OnCalendar=Sun 04:47 UTC' /etc/systemd/system/etcd-drill.timer
          all systemctl start --no-block etcd-backup
          all systemctl start etcd-backup
          all systemctl start etcd-drill
          [[ $(all cat /var/lib/etcd-backup/drill.json) == *'the restored data matches the snapshot'* ]]
      changed_when: true

    - name: In a login shell, etcdctl needs no arguments
      ansible.builtin.command:
        argv: ["{{ testbed }}", exec, "{{ bed }}", etcd-2, bash, -lic, "{{ item }}"]
      loop:
        - etcdctl put /molecule/create done
        - e get /molecule/create
        - em list
        - etcdctl user list
      changed_when: false
