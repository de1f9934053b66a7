---
# Each case starts with the hosts as the previous one left them.
helpers: |
  away() { on "$1" sh -c 'systemctl stop etcd; mv /data /var/tmp/elsewhere; mkdir /data; systemctl start --no-block etcd'; }
  back() { on "$1" sh -c 'rm -r /data; mv /var/tmp/elsewhere /data'; }
  # Stands for a mounted disk: the mount is gone after a boot, and the data is in /disk.
  mount_disk() { on "$1" mount --bind /disk /data; }
  refuses() { [[ $(on "$1" journalctl --boot --unit etcd --output cat) == *"etcd is not started: $2"* ]]; }
  serves() { on "$1" systemctl is-active --quiet etcd; }
  holds() { [[ $(own "$1" get --print-value-only /disks) == "$2" ]]; }

cases:
  - name: The cluster is created
    args: []

  - name: Without any data, former members do not create a new cluster
    prepare: |
      etcdctl etcd-1 put /disks one
      for host in etcd-1 etcd-2 etcd-3; do away $host; done
      for host in etcd-1 etcd-2 etcd-3; do await refuses $host '/data/etcd holds no data, and this host is member'; done
    fails: true
    refuses: [former_member]
    unasked: true
    leaves: []
    says: &lost
      - "{{ addresses[0] }} (member"
      - "{{ addresses[2] }} (member"
      - by its /etc/etcd/member.json
      - which is missing
      - "./etcd-recover.yml"
      - "./etcd-restore.yml -e etcd_snapshot=latest"
      - "-e etcd_force=bootstrap"

  - name: Check mode fails in the same way
    args: [--check]
    fails: true
    unasked: true
    leaves: []
    says: *lost

  - name: A run that only writes files does not create the data directory
    args: [-t, etcd_conf]
    unasked: true
    leaves: []
    recap: 0
    says: [which is missing]

  - name: Members start by themselves once their data is back
    prepare: |
      for host in etcd-1 etcd-2 etcd-3; do back $host; done
      for host in etcd-1 etcd-2 etcd-3; do await serves $host; done
      await holds etcd-1 one
    recap: 0
    leaves: []

  - name: A run records where data is mounted
    prepare: |
      for host in etcd-1 etcd-2; do
        on $host sh -c 'systemctl stop etcd; mv /data /disk; mkdir /data'
        mount_disk $host
        on $host systemctl start etcd
      done
      await holds etcd-1 one
    leaves: ['etcd-[12] file /etc/etcd/member.json', ' revision ']
    recap: 2

  - name: Data under a missing mount is not started
    prepare: |
      # Under one mount point is an empty directory of etcd, under the other an old copy.
      on etcd-1 sh -c 'umount --lazy /data; install -d -o etcd -g etcd -m 700 /data/etcd'
      mount_disk etcd-1
      on etcd-2 sh -c 'systemctl stop etcd; umount /data; cp -a /disk/etcd /data/'
      mount_disk etcd-2
      on etcd-2 systemctl start etcd
      await serves etcd-2
      etcdctl etcd-3 put /disks two
      {{ testbed }} power-cut {{ bed }} etcd-1 etcd-2
      {{ testbed }} power-on {{ bed }} etcd-1 etcd-2
      for host in etcd-1 etcd-2; do await refuses $host '/data is not mounted, and this host is member'; done
    fails: true
    unasked: true
    leaves: []
    refuses: [disk_not_mounted]
    says: ["/data of {{ addresses[0] }}", "/data of {{ addresses[1] }}", mount /data, rm /etc/etcd/member.json]

  - name: Members start by themselves once their disks are mounted, and no acknowledged write is lost
    prepare: |
      for host in etcd-1 etcd-2; do mount_disk $host; done
      for host in etcd-1 etcd-2; do await serves $host; await holds $host two; done
    recap: 0
    leaves: []

  - name: Members tolerate a late address, and proxies in systemd's environment
    prepare: |
      on etcd-3 sh -c 'cat >/etc/systemd/system/late-address.service; mkdir -p /etc/systemd/system.conf.d
        printf "[Manager]\nDefaultEnvironment=%s\n" "HTTPS_PROXY=http://192.0.2.1:1 https_proxy=http://192.0.2.1:1" >/etc/systemd/system.conf.d/proxy.conf
        systemctl enable --quiet late-address' <<'UNIT'
      [Unit]
      After=network-online.target
      Before=etcd.service
      [Service]
      Type=oneshot
      ExecStart=ip address del {{ addresses[2] }}/24 dev eth0
      ExecStart=systemd-run --on-active=20 ip address add {{ addresses[2] }}/24 dev eth0
      [Install]
      WantedBy=multi-user.target
      UNIT
      {{ testbed }} power-cut {{ bed }} etcd-3
      {{ testbed }} power-on {{ bed }} etcd-3
      await serves etcd-3
      [[ $(on etcd-3 systemctl show --property NRestarts --value etcd) -ge 3 ]]
      on etcd-3 sh -c 'systemctl disable --quiet late-address; rm /etc/systemd/system/late-address.service /etc/systemd/system.conf.d/proxy.conf'
      await holds etcd-3 two
    recap: 0
    leaves: []

  - name: etcd_force=bootstrap creates a new cluster with another token
    prepare: |
      on etcd-3 sh -c 'systemctl stop etcd; mv /data /disk; mkdir /data'
      for host in etcd-1 etcd-2; do on $host sh -c 'systemctl stop etcd; umount /data; rm -rf /data/etcd'; done
      for host in etcd-1 etcd-2 etcd-3; do on $host grep '^initial-cluster-token: etcd-[0-9a-f]*$' /etc/etcd/etcd.conf >{{ bed_dir }}/token.$host; done
      # The records must not expect the mounts.
      for host in etcd-1 etcd-2; do on $host sed -i 's|"/data",|"/",|; s|"/data"$|"/"|' /etc/etcd/member.json; done
    args: [-e, etcd_force=bootstrap]
    unasked: true
    leaves: ['.']

  - name: Data of the old cluster is not started in the new one
    prepare: |
      for host in etcd-1 etcd-2 etcd-3; do
        on $host grep '^initial-cluster-token: etcd-[0-9a-f]*$' /etc/etcd/etcd.conf | cmp - {{ bed_dir }}/token.etcd-1 && exit 1
      done
      cmp {{ bed_dir }}/token.etcd-1 {{ bed_dir }}/token.etcd-2
      prints_nothing own etcd-1 get /disks
      on etcd-3 sh -c 'systemctl stop etcd; mv /data /new; mv /disk /data; systemctl start --no-block etcd'
      await refuses etcd-3 '/data/etcd holds the data of member'
    fails: true
    unasked: true
    leaves: []
    refuses: [record_mismatch]
    says: ["/data/etcd of {{ addresses[2] }}"]

  - name: With its own data, the member starts by itself
    prepare: |
      on etcd-3 sh -c 'mv /data /disk; mv /new /data'
      await serves etcd-3
    recap: 0
    leaves: []
