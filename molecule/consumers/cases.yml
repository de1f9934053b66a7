---
# What each case checks afterwards: that all applications know exactly these members, and that PostgreSQL has the same leader.
settled: |
  knows() {
    local host members
    members=$(printf ',https://%s:2379' "$@" | cut -c2-)
    for host in etcd-6 etcd-7; do
      [[ $(on $host sed -n '/^etcd3:/,/^  protocol/p' /etc/patroni/config.yml) == $'etcd3:\n  hosts:\n'"$(printf '  - %s:2379\n' "$@")"$'\n  protocol: https' ]]
      on $host grep -q '^scope: pg-main   # ours$' /etc/patroni/config.yml
    done
    await leads_postgres
    [[ $(on etcd-7 sh -c '. /etc/tool/etcd.env; echo $ETCDCTL_ENDPOINTS') == "$members" ]]
    [[ $(on etcd-7 sed -n 's/^    server .* \(.*\) check$/\1/p' /etc/haproxy/etcd.cfg) == "$(printf '%s:2379\n' "$@")" ]]
    await on etcd-7 through_haproxy
    # It logs in by the name in its certificate.
    (set -a; . "{{ bed_dir }}/registry/etcd.env"
      [[ $ETCDCTL_ENDPOINTS == "$members" ]]
      "$("{{ root }}/testbed/etcd/build" 3.5)/etcdctl" put /registry/key value)
  }
  # Timeline 1: it has never changed.
  leads_postgres() { [[ $(on etcd-6 patroni_api leader) == *'"timeline": 1'* ]]; }
  on etcd-6 systemctl --quiet is-active writes || { on etcd-6 journalctl --no-pager --lines 60 >&2; false; }

cases:
  - name: Applications get what they need before they start
    members: [1, 2, 3]
    prepare: |
      # One of them logs in by its certificate.
      echo 'etcd_config_extra: {bcrypt-cost: 4, client-transport-security: {client-cert-auth: true}}' >"{{ bed_dir }}/group_vars/all.yml"
      setting etcd_root_password Etcd.Root
      for host in etcd-6 etcd-7; do
        on $host sh -c 'cat >/etc/patroni/config.yml; chown postgres: /etc/patroni/config.yml' <<CONFIG
      scope: pg-main   # ours
      namespace: /pg
      name: $host
      restapi: {listen: '0.0.0.0:8008', connect_address: '$(on $host hostname -I | cut -d' ' -f1):8008'}
      bootstrap:
        dcs: {ttl: 30, loop_wait: 2, retry_timeout: 10}
        initdb: [{encoding: UTF8}, data-checksums]
        pg_hba: [local all all trust, host all all 0.0.0.0/0 trust, host replication all 0.0.0.0/0 trust]
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: $(on $host hostname -I | cut -d' ' -f1):5432
        data_dir: /var/lib/postgresql/15/main
        bin_dir: /usr/lib/postgresql/15/bin
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      CONFIG
        on $host sh -c 'cat >/usr/local/bin/patroni_api; chmod +x /usr/local/bin/patroni_api' <<'API'
      #!/usr/bin/python3
      import sys, urllib.request
      print(urllib.request.urlopen("http://127.0.0.1:8008/" + sys.argv[1]).read().decode())
      API
        on $host sh -c 'mkdir -p /etc/systemd/system/patroni.service.d
          printf "[Service]\nEnvironment=PYTHONPATH=/opt/patroni\n" >/etc/systemd/system/patroni.service.d/newest.conf; systemctl daemon-reload'
      done
      on etcd-1 cat /usr/bin/etcdctl | on etcd-7 sh -c 'cat >/usr/bin/etcdctl; chmod +x /usr/bin/etcdctl'
      on etcd-7 sh -c 'cat >/usr/local/bin/through_haproxy; chmod +x /usr/local/bin/through_haproxy' <<'VERSION'
      #!/usr/bin/python3
      import ssl, urllib.request
      context = ssl.create_default_context(cafile="/etc/tool/ca.crt")
      context.load_cert_chain("/etc/tool/client.crt", "/etc/tool/client.key")
      print(urllib.request.urlopen("https://localhost:2379/version", context=context).read().decode())
      VERSION
      on etcd-7 sh -c 'printf "frontend etcd\n  bind 127.0.0.1:2379\n  mode tcp\n  default_backend etcd\n" >>/etc/haproxy/haproxy.cfg
        echo "EXTRAOPTS=\"-f /etc/haproxy/etcd.cfg\"" >/etc/default/haproxy'
    args: []
    restore: |
      on etcd-7 systemctl start haproxy
      on etcd-6 systemctl start patroni
      await on etcd-6 patroni_api leader
      on etcd-7 systemctl start patroni
      await on etcd-7 patroni_api replica
      # Writes to PostgreSQL from now on. The first one that fails ends it.
      on etcd-6 su postgres -c 'psql -c "create table written (at timestamptz)"'
      on etcd-6 systemd-run --quiet --unit writes --uid postgres bash -c \
        'psql --quiet --output /dev/null <<<"insert into written values (now()) \watch 0.1"; exit 1'
      {{ settled }}
      knows {{ addresses[0] }} {{ addresses[1] }} {{ addresses[2] }}

  - name: A second run changes nothing
    in_test_all: check mode in the last audit
    members: [1, 2, 3]
    args: []
    recap: 0

  - name: The hosts of the members are patched and rebooted
    members: [1, 2, 3]
    # The patch is a handler, which has to run in the host's turn too.
    prepare: |
      all touch /run/old
      install -D {{ shared }}/patch.yml {{ bed_dir }}/role/handlers/main.yml
      echo '[{raw: "true", notify: Patch the host}]' | install -D /dev/stdin {{ bed_dir }}/role/tasks/main.yml
      echo '[{include_role: {name: {{ bed_dir }}/role}}]' >{{ bed_dir }}/tasks.yml
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, "etcd_maintain_tasks={{ bed_dir }}/tasks.yml"]
    writer: [etcd-1]
    proves: |
      all test ! -e /run/old -a -s /var/log/patches
      {{ settled }}
      knows {{ addresses[0] }} {{ addresses[1] }} {{ addresses[2] }}

  - name: All members do not change their port at once
    in_test_all: the tests of the refusal all_ports_change
    members: [1, 2, 3]
    args: [-e, etcd_port=2479]
    fails: true
    refuses: [all_ports_change]
    leaves: [" revision "]
    says: [pg-main is running, "./etcd.yml -l {{ addresses[0] }}"]

  - name: Nor do they while a new root password hides their endpoints
    in_test_all: the tests of the refusal endpoints_unknown
    members: [1, 2, 3]
    args: [-e, etcd_port=2479, -e, etcd_root_password=Not.Yet, -e, etcd_root_password_previous=Etcd.Root]
    fails: true
    refuses: [login_rejected]
    leaves: [" revision "]
    says: [./etcd.yml -l etcd -t etcd_auth]

  - name: New members are added to their configuration
    members: [1, 2, 3, 4, 5]
    args: [-l, "{{ addresses[3] }},{{ addresses[4] }}", -e, etcd_init=existing]
    prepare: on etcd-7 rm -f /run/checked
    proves: on etcd-7 test -e /run/checked
    restore: |
      {{ settled }}
      knows {{ addresses[0] }} {{ addresses[1] }} {{ addresses[2] }} {{ addresses[3] }} {{ addresses[4] }}

  - name: All former members are taken out of it before they leave
    members: [1, 2, 3, 4, 5]
    playbook: etcd-rm.yml
    prepare: |
      # As for a Patroni that is not listed, the run does not wait; the scenario patroni has that.
      # The leader leaves last. If Patroni is connected to it, it does not notice before that the others have left.
      for host in etcd-1 etcd-2 etcd-3; do
        ! on etcd-6 ss --no-header --numeric --tcp state established dst "$(on $host hostname -I | cut -d' ' -f1):2379" | grep -q . || lead $host etcd-{1..5}
      done
    args: [-l, "{{ addresses[0] }},{{ addresses[1] }},{{ addresses[2] }}", --skip-tags, etcd_pause, -e, etcd_force=in_use]
    restore: |
      {{ settled }}
      knows {{ addresses[3] }} {{ addresses[4] }}
    # They leave the inventory too. The files of the other members list them until the next run.
    proves: |
      sed -Ei "s/'[0-9.]+': .etcd_seq: [123].,//g" {{ bed_dir }}/case.yml
    pending: true

  - name: Members do not leave while a host of PostgreSQL is down
    playbook: etcd-rm.yml
    prepare: '"{{ testbed }}" cut "{{ bed }}" etcd-7'
    members: [4, 5]
    args: [-l, "{{ addresses[3] }}", --skip-tags, etcd_pause]
    fails: true
    leaves: [" revision "]
    refuses: [consumer_unreachable]
    says: ["the applications on {{ addresses[6] }}", -e etcd_force=unreachable]

  - name: Other passwords reach the hosts that are up, and a prefix is revoked
    members: [4, 5]
    password: Pg.Second
    set: {etcd_root_password: Root.Second}
    args: [-e, etcd_root_password_previous=Etcd.Root]
    unaudited: the run names a host that it could not reach
    says: ["{{ addresses[6] }}", UNREACHABLE]
    restore: |
      {{ settled }}
      on etcd-6 grep -q 'password: Pg.Second' /etc/patroni/config.yml
      on etcd-6 grep -q 'username: pg-main-00002' /etc/patroni/config.yml
      "{{ testbed }}" reconnect "{{ bed }}" etcd-7

  - name: The next run finishes it, and renews their certificates
    members: [4, 5]
    password: Pg.Second
    playbook: etcd-consumers.yml
    args: [-e, etcd_cert_validity=3650, -e, etcd_cert_renew_before=99]
    prepare: on etcd-6 cp /etc/patroni/etcd/client.crt /root/before.crt
    restore: |
      {{ settled }}
      knows {{ addresses[3] }} {{ addresses[4] }}
      on etcd-6 sh -c 'cmp --silent /etc/patroni/etcd/client.crt /root/before.crt; [ $? = 1 ]'
      await on etcd-7 patroni_api replica

  - name: The cluster is upgraded
    in_test_all: the scenario upgrade, under a writer
    members: [4, 5]
    password: Pg.Second
    playbook: etcd-upgrade.yml
    prepare: |
      "{{ root }}/testbed/etcd/archives" "{{ bed_dir }}/releases"
    set: {etcd_version: '3.6'}
    args: [-e, etcd_install_method=archive,
           -e, "etcd_archive={{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"]
    restore: |
      {{ settled }}
      knows {{ addresses[3] }} {{ addresses[4] }}

  # It takes PostgreSQL's leadership back to the time of the snapshot.
  - name: The cluster is restored
    in_test_all: the restores of the scenarios disaster and kubeadm_node
    members: [4, 5]
    password: Pg.Second
    playbook: etcd-restore.yml
    prepare: |
      on etcd-6 systemctl stop writes
      own etcd-4 snapshot save /root/it.db
    args: [-e, "etcd_snapshot={{ addresses[3] }}:/root/it.db", -e, etcd_force=in_use]
    restore: |
      await on etcd-6 su postgres -c 'psql -c "insert into written values (now())"'
      await on etcd-7 patroni_api replica
