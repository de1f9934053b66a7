---
# Each case starts with the hosts as the previous one left them.
helpers: |
  hosts='etcd-1 etcd-2 etcd-3'
  sub_state() { [[ $(on "$1" systemctl show --property SubState --value etcd) == "$2" ]]; }
  says() { [[ $(on "$1" journalctl --boot --unit etcd --output cat) == *"$2"* ]]; }

cases:
  - name: The cluster is created
    args: []

  - name: Check mode asks no cluster that the run would have to start
    prepare: all systemctl stop etcd
    restore: all systemctl start --no-block etcd; await etcdctl etcd-1 endpoint health
    args: [--check]
    unasked: true
    leaves: []
    says: [start its member]

  - name: All hosts get a setting with which members reject each other
    args: [-t, etcd_conf, -e, '{"etcd_config_extra": {"peer-transport-security": {"trusted-ca-file": "/etc/ssl/certs/ca-certificates.crt"}}}']

  - name: Once it is corrected, one run restarts all members
    prepare: |
      all systemctl stop etcd
      all systemctl start --no-block etcd
      for host in $hosts; do await says $host 'rejected connection'; done
    args: []

  - name: All hosts get a wrong port
    args: [-t, etcd_conf, -e, etcd_port=3379]

  - name: Once it is corrected, the member that has restarted with it serves again
    prepare: on etcd-1 systemctl restart etcd
    args: []
    leaves: ['^etcd-1 ', ' (cluster|member|authentication|revision|file) ']
    alters: [etcd-1 process]

  # A trial start does not find this, because it uses other ports.
  - name: All hosts get a setting with which etcd exits
    args: [-t, etcd_conf, -e, &broken '{"etcd_config_extra": {"listen-metrics-urls": "http://0.0.0.0:22"}}']

  - name: The message quotes etcd's error, and the other members stay up
    prepare: |
      on etcd-1 systemctl restart --no-block etcd
      await sub_state etcd-1 auto-restart
    args: [-e, *broken]
    fails: true
    refuses: [restart_voter_down]
    leaves: ['^etcd-1 ', ' revision ']
    says: [does not stay up, '0.0.0.0:22']
    omits: [rejected connection]

  - name: Once it is corrected, one run starts the member
    args: []

  - name: A member that starts slowly is reported, and no other one is restarted
    prepare: |
      on etcd-2 sh -c '
        mkdir -p /etc/systemd/system/etcd.service.d
        printf "[Service]\nExecStartPre=/bin/sh -c \"until test -e /run/loaded; do sleep 0.1; done\"\n" >/etc/systemd/system/etcd.service.d/slow.conf
        systemctl daemon-reload
        systemctl restart --no-block etcd'
      await sub_state etcd-2 start-pre
    args: [-e, etcd_timeout=5]
    fails: true
    leaves: ['^etcd-2 ', ' revision ']
    says: [ExecStartPre, -e etcd_timeout=SECONDS]

  - name: The next run waits for it
    prepare: on etcd-2 touch /run/loaded
    args: []

  - name: The cluster is removed
    playbook: etcd-rm.yml
    args: [-e, etcd_safeguard=false]

  # Other members see the first address of an interface, whatever address the member listens on.
  - name: Members listen on the second addresses of interfaces, and hosts have names in the inventory
    prepare: |
      n=100
      for host in $hosts; do n=$((n + 1)); on $host ip address replace 10.10.{{ addresses[0].split('.')[2] }}.$n/24 dev eth0; done
    inventory: |
      all:
        vars:
          ansible_user: root
          ansible_ssh_private_key_file: {{ bed_dir }}/key
          ansible_ssh_common_args: -F {{ bed_dir }}/ssh_config
        children:
          etcd:
            hosts:
              etcd-1: {etcd_seq: 1, etcd_address: 10.10.{{ addresses[0].split('.')[2] }}.101}
              etcd-2: {etcd_seq: 2, etcd_address: 10.10.{{ addresses[0].split('.')[2] }}.102}
              etcd-3: {etcd_seq: 3, etcd_address: 10.10.{{ addresses[0].split('.')[2] }}.103}
    alone: true
    args: []
    restore: etcdctl etcd-1 endpoint health --cluster
