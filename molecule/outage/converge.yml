---
- name: Upgrades from etcd 3.4
  hosts: localhost
  gather_facts: false
  vars:
    archives: [-e, etcd_install_method=archive, -e, "etcd_archive={{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz", -e, etcd_version=3.5]
    # etcdctl 3.4 cannot tell whether there is authentication.
    upgraded: [authentication, revision, process, /opt/etcd, /usr/local/bin/etcd, /etc/systemd/system/etcd.service, /etc/etcd/etcd.conf]
    # While etcd 3.4 exits, its gateway answers with errors. With this signal it never does, and systemd waits for ever.
    hangs: |
      on etcd-2 sh -c 'mkdir -p /run/systemd/system/etcd.service.d
        printf "[Service]\nKillSignal=SIGCONT\nTimeoutStopSec=infinity\n" >/run/systemd/system/etcd.service.d/hangs.conf
        systemctl daemon-reload'
    exits: on etcd-2 sh -c 'rm -r /run/systemd/system/etcd.service.d; systemctl daemon-reload'
  tasks:
    - name: Upgrade
      ansible.builtin.include_tasks: ../shared/case.yml
      vars:
        case: "{{ {'playbook': 'etcd-upgrade.yml'} | combine(item) }}"
      loop:
        - name: The cluster is created
          playbook: etcd.yml
          prepare: "{{ root }}/testbed/etcd/archives {{ bed_dir }}/releases"
          restore: etcdctl etcd-1 put /before words

        - name: A member that hangs at its exit is killed in a restart
          playbook: etcd.yml
          prepare: "{{ hangs }}"
          args: [-e, etcd_heartbeat_interval=110]
          proves: |
            [[ $(on etcd-2 journalctl --unit etcd | grep --count 'code=killed, status=9') == 1 ]]

        - name: The same in a stop
          playbook: molecule/outage/stop.yml
          proves: |
            [[ $(on etcd-2 journalctl --unit etcd | grep --count 'code=killed, status=9') == 2 ]]
          restore: "{{ exits }}"

        - name: A run starts it again
          playbook: etcd.yml

        - name: All members are stopped, and started with the new release
          args: "{{ archives + ['-e', 'etcd_force=outage'] }}"
          leaves: "{{ upgraded }}"
          alters: [etcd-1 process, etcd-2 process, etcd-3 process]
          says: [all members are stopped meanwhile, cluster etcd has etcd 3.5.]
          restore: |
            for host in etcd-1 etcd-2 etcd-3; do [[ $(own $host get /before --print-value-only) == words ]]; done

        - name: A new cluster has the distribution's etcd again
          playbook: etcd-rm.yml
          args: [--skip-tags, etcd_pause]
          restore: |
            for host in etcd-1 etcd-2 etcd-3; do on $host sh -c 'rm -r /opt/etcd /usr/local/bin/etcd*'; done

        - name: It is created, and has no authentication
          playbook: etcd.yml
          restore: |
            etcdctl etcd-1 put /before words
            etcdctl etcd-1 auth disable

        - name: Its members are upgraded one by one, also one that hangs at its exit
          prepare: "{{ hangs }}"
          args: "{{ archives }}"
          leaves: "{{ upgraded }}"
          says: [cluster etcd has etcd 3.5.]
          restore: |
            {{ exits }}
            on etcd-1 sh -c '. /etc/profile.d/etcdctl.sh; unset ETCDCTL_USER; etcdctl get /before' | grep words

        - name: Then a run enables authentication
          playbook: etcd.yml
          restore: |
            [[ $(own etcd-3 get /before --print-value-only) == words ]]
      loop_control:
        label: "{{ item.name }}"
