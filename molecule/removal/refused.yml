---
# A running cluster of five. Refusals change nothing.
cases:
  - name: A cluster in use
    prepare: |
      lease=$(etcdctl etcd-1 lease grant 600 | sed 's/^lease \([0-9a-f]*\) .*/\1/')
      etcdctl etcd-1 put --lease $lease /service/pg-main/leader pg-main-1
    restore: |
      for lease in $(etcdctl etcd-1 lease list | grep -v '^found'); do etcdctl etcd-1 lease revoke $lease; done
    says: [cluster etcd is in use, pg-main, 1 live lease, -e etcd_force=in_use]

  - name: A whole cluster with a running member on an unreachable host
    prepare: |
      on etcd-4 systemctl stop ssh.socket ssh.service
      rm -f {{ bed_dir }}/connections/*
    restore: on etcd-4 systemctl start ssh.service
    says: ["{{ addresses[3] }} cannot be reached over SSH, and may still serve cluster etcd", -e etcd_force=unreachable]

  - name: The data of a remaining member
    args: [-l, "{{ addresses[1] }}", -t, etcd_data]
    says: ["{{ addresses[1] }} is still a member of cluster etcd", "./etcd-rm.yml -l {{ addresses[1] }}"]

  - name: Data of another cluster
    prepare: |
      on etcd-3 sh -c 'systemctl stop etcd; mv /data/etcd /var/tmp/kept; install -d -o etcd -g etcd -m 700 /data/etcd'
      on etcd-3 systemd-run --quiet --unit other --uid etcd etcd --data-dir /data/etcd \
        --listen-client-urls http://127.0.0.1:4001 --advertise-client-urls http://127.0.0.1:4001 \
        --listen-peer-urls http://127.0.0.1:4002 --initial-advertise-peer-urls http://127.0.0.1:4002 \
        --initial-cluster default=http://127.0.0.1:4002
      await on etcd-3 env ETCDCTL_API=3 etcdctl --endpoints http://127.0.0.1:4001 put of another
      on etcd-3 systemctl stop other
    restore: |
      on etcd-3 sh -c 'rm -rf /data/etcd; mv /var/tmp/kept /data/etcd; systemctl start etcd'
      await etcdctl etcd-3 endpoint health
    args: [-l, "{{ addresses[2] }}"]
    says: ["/data/etcd of {{ addresses[2] }} holds the data of another cluster", -e etcd_rm_data=false]

  - name: A member, while another one is down
    prepare: on etcd-5 systemctl stop etcd; await own etcd-1 get /
    restore: on etcd-5 systemctl start etcd; await etcdctl etcd-5 endpoint health
    args: [-l, "{{ addresses[3] }}"]
    says: [cannot remove member etcd-4, etcd-5, "bin/etcd-rm {{ addresses[4] }}", -e etcd_force=remove]

  - name: A removal that would lose the quorum, even with etcd_force
    prepare: on etcd-4 systemctl stop etcd; on etcd-5 systemctl stop etcd; await own etcd-1 get /
    restore: |
      for host in etcd-4 etcd-5; do on $host systemctl start --no-block etcd; done
      for host in etcd-4 etcd-5; do await etcdctl $host endpoint health; done
    args: [-l, "{{ addresses[2] }}", -e, etcd_force=remove]
    says: [cannot remove member etcd-3, 2 of 4 remaining voters would be below the quorum of 3, etcd-4, etcd-5]

  - name: The last member that serves
    unasked: true
    prepare: |
      {{ testbed }} cut {{ bed }} etcd-2
      rm -f {{ bed_dir }}/connections/*
      for host in etcd-3 etcd-4 etcd-5; do on $host systemctl stop etcd; done
      alone() { ! own etcd-1 get /; }
      await alone
    restore: |
      {{ testbed }} reconnect {{ bed }} etcd-2
      for host in etcd-3 etcd-4 etcd-5; do on $host systemctl start --no-block etcd; done
      for host in etcd-1 etcd-2 etcd-3 etcd-4 etcd-5; do await own $host get /; done
    args: [-l, "{{ addresses[0] }}", --timeout, '10']
    says: [cannot find out who leads cluster etcd, without a quorum no member can be removed]
