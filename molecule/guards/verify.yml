---
- name: The audit finds what is broken
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Break something for each of its checks
      ansible.builtin.raw: "{{ prelude }}\n{{ item.damage }}\naudit {{ item.options | default('--changes') }}"
      args:
        executable: /bin/bash
      register: audited
      changed_when: true
      failed_when: audited.rc == 0 or item.findings | reject('in', audited.stderr) | length > 0
      loop:
        # Each kind of change has to make its checks due, also while the inventory stays the same.
        - damage: etcdctl etcd-1 role add stray
          findings: ['permissions: the roles are {"stray"']
        - damage: |
            etcdctl etcd-1 role delete stray
            audit --changes
            on etcd-3 sh -c 'cd /etc/systemd/system
              printf "[Service]\nType=oneshot\nExecStart=false\n" >etcd-broken.service
              printf "[Timer]\nOnCalendar=2199-01-01\n[Install]\nWantedBy=timers.target\n" >etcd-broken.timer
              systemctl enable --now etcd-broken.timer'
          findings: ['timers of etcd-3: etcd-broken.service fails']
        - damage: |
            etcdctl etcd-1 del "$(head -n 1 {{ bed_dir }}/etcd.ledger)"
            etcdctl etcd-1 role add stray
            echo | etcdctl etcd-1 user add open --interactive=false
            setting etcd_users '[{name: open, password: Not.Empty}]'
            setting etcd_consumers '[{name: app, user: {password: App.Secret, readwrite: [/app/]}, endpoints: {path: /nonexistent/app.env}}]'
            setting etcd_backup_copy_to '[/srv/copies]'
            all sh -c 'systemctl disable --now etcd-backup.timer; rm /etc/systemd/system/etcd-backup.timer'
            fake_etcd etcd-2 3.4.1
            on etcd-2 mv /usr/local/bin/etcd-fake /usr/local/bin/etcd-copy
            on etcd-3 sed -Ei '/^(Protect|Restrict|Private|Capability|SystemCall)/d' /etc/systemd/system/etcd.service
            on etcd-3 systemctl daemon-reload
          findings:
            - and its unit would start 3.4.1
            - 'logins of etcd-2: open with the password "": is let in'
            - 'timers of etcd-3: it lacks etcd-backup.timer, which the inventory asks for'
            - 'destination "/srv/copies": it has no snapshot'
            - 'sandbox of etcd-3: its exposure is'
            - 'writes: etcd-1 has lost'
            - 'permissions: the roles are {"stray"'
            - 'application app: on the controller'
        - damage: |
            rm {{ bed_dir }}/group_vars/etcd/etcd_{consumers,backup_copy_to}.yml
            on etcd-2 cp /usr/bin/etcd /usr/local/bin/etcd-copy
            etcdctl etcd-1 auth disable
          options: ''
          findings:
            - 'logins of etcd-1: a client without a login: is let in'
            - 'timers of etcd-1: it lacks etcd-broken.timer, which etcd-3 has'
            - 'timers of etcd-3: etcd-broken.service fails'
            - 'check mode: it predicts further changes'
        - damage: on etcd-3 systemctl stop etcd
          findings: ['membership of etcd-3: its unit has']
      loop_control:
        label: "{{ item.findings }}"
