---
# Patroni has renewed its lease since the run, and has never given up the leadership.
still_leads: |
  renewed() { [[ $(on etcd-3 journalctl --unit patroni --since "@$since") == *'the leader with the lock'* ]]; }
  since=$(($(date +%s) + 1))
  await renewed
  never_prints demot on etcd-3 journalctl --unit patroni

cases:
  - name: Patroni starts with one member
    members: [1]
    prepare: |
      on etcd-3 sh -c 'cat >/etc/patroni/config.yml; chown postgres: /etc/patroni/config.yml' <<CONFIG
      scope: pg-main
      namespace: /pg
      name: etcd-3
      restapi: {listen: '0.0.0.0:8008', connect_address: '{{ addresses[2] }}:8008'}
      bootstrap:
        dcs: {}
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: {{ addresses[2] }}:5432
        data_dir: /var/lib/postgresql/15/main
        bin_dir: /usr/lib/postgresql/15/bin
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      CONFIG
      on etcd-3 sh -c 'mkdir -p /etc/systemd/system/patroni.service.d
        printf "[Service]\nEnvironment=PYTHONPATH=/opt/patroni\n" >/etc/systemd/system/patroni.service.d/newest.conf; systemctl daemon-reload'
    args: []
    restore: |
      on etcd-3 systemctl start patroni
      {{ still_leads }}

  - name: The only member does not change its port
    members: [1]
    port: 2479
    args: []
    fails: true
    leaves: [" revision "]
    refuses: [all_ports_change]
    says: [pg-main is running]

  - name: A second member joins
    members: [1, 2]
    args: [-l, "{{ addresses[1] }}", -e, etcd_init=existing]

  - name: The first one leaves at once
    members: [1, 2]
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[0] }}", --skip-tags, etcd_pause]
    restore: "{{ still_leads }}"
    proves: |
      sed -Ei "s/'[0-9.]+': .etcd_seq: 1.,//" {{ bed_dir }}/case.yml
    pending: true

  - name: It joins again
    members: [1, 2]
    args: [-l, "{{ addresses[0] }}", -e, etcd_init=existing]

  - name: All members do not change their port at once
    members: [1, 2]
    port: 2479
    args: []
    fails: true
    refuses: [all_ports_change]
    leaves: [" revision "]
    says: ["./etcd.yml -l {{ addresses[0] }}"]

  - name: One member changes its port
    members: [1, 2]
    port: 2479
    args: [-l, "{{ addresses[0] }}"]
    unaudited: the other member still has the old port

  - name: The other one follows once Patroni knows the first
    members: [1, 2]
    port: 2479
    args: []
    restore: "{{ still_leads }}"

  - name: A third member joins
    members: [1, 2, 4]
    port: 2479
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]

  - name: Members restart once Patroni knows two of them
    members: [1, 2, 4]
    port: 2479
    heartbeat: 120
    args: [-v]
    says: [s until Patroni knows a remaining member, done - restart in wave 3]
    restore: "{{ still_leads }}"
