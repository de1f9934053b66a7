---
# It has never been demoted, and no write to PostgreSQL has failed.
leads: |
  on etcd-4 systemctl --quiet is-active writes
  never_prints demot on etcd-4 journalctl --unit patroni
  on etcd-4 timeout 60 patronictl -c /etc/patroni/config.yml edit-config --force --set audit=$RANDOM

steps:
  - name: A cluster with a Patroni is described
    prepare: |
      rm {{ bed_dir }}/group_vars/all.yml
      {{ root }}/testbed/layouts {{ bed }} autobase-http
      {{ testbed }} add {{ bed }} --flavour debian-12 --etcd clients
      on etcd-4 sh -c 'cat >/etc/patroni/config.yml; chown postgres: /etc/patroni/config.yml' <<CONFIG
      scope: pg-main
      name: db1
      restapi: {listen: '0.0.0.0:8008', connect_address: '$(<{{ bed_dir }}/etcd-4/address):8008'}
      etcd3:
        hosts: [{{ addresses[0] }}:2379, {{ addresses[1] }}:2379, {{ addresses[2] }}:2379]
      bootstrap:
        dcs: {loop_wait: 2}
        initdb: [no-sync]
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: $(<{{ bed_dir }}/etcd-4/address):5432
        data_dir: /var/lib/postgresql/15/main
        bin_dir: /usr/lib/postgresql/15/bin
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
      CONFIG
      on etcd-4 systemctl start patroni
      await on etcd-4 su postgres -c 'psql -c "create table written (at timestamptz)"'
      on etcd-4 systemd-run --quiet --unit writes --uid postgres bash -ec \
        'while psql --quiet -c "insert into written values (now())"; do sleep 0.3; done; exit 1'
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/adopted.yml"]
    says: ["is left out, because no member runs there"]
    unaudited: the members have not been taken over
    proves: mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml

  - name: It is taken over
    playbook: etcd-adopt.yml
    args: [-t, etcd_takeover]
    proves: "{{ leads }}"

  - name: Authentication is refused while Patroni has no user
    args: [-e, etcd_authentication=true]
    fails: true
    refuses: [clients_locked_out]
    recap: 0
    says: [would lock Patroni cluster pg-main in /service out]

  - name: The cluster moves to TLS
    prepare: |
      on etcd-4 patronictl -c /etc/patroni/config.yml pause --wait
      echo 'databases: {hosts: {etcd-4: {ansible_ssh_common_args: -F {{ bed_dir }}/ssh_config}}}' >>{{ bed_dir }}/inventory.yml
    set:
      etcd_tls: true
      etcd_plain_clients: true
      etcd_consumers:
        - name: pg-main
          hosts: databases
          preset: patroni
          user: {password: Pg.Secret, readwrite: [/service/pg-main/]}
          certificate: {directory: /etc/patroni/etcd, owner: postgres}
          endpoints: {format: patroni, path: /etc/patroni/config.yml}
    says: [Patroni of pg-main goes on with http]
    proves: "{{ leads }}"

  - name: Http does not end while Patroni uses it
    set: {etcd_plain_clients: false}
    fails: true
    refuses: [consumer_stranded]
    says: [Patroni of pg-main still uses http]
    proves: "{{ leads }}"

  - name: After its restart, http ends
    prepare: |
      on etcd-4 systemctl restart patroni
    restore: await on etcd-4 timeout 20 patronictl -c /etc/patroni/config.yml resume --wait
    proves: "{{ leads }}"

  - name: An old Patroni could never log in to this etcd, even after a pause
    prepare: on etcd-4 patronictl -c /etc/patroni/config.yml pause --wait
    set: {etcd_authentication: true}
    fails: true
    refuses: [consumer_too_old]
    says: [Patroni 3.0.2 of pg-main cannot use etcd 3.5., upgrade it to 3.3.9 first]
    proves: "{{ leads }}"

  - name: With Debian's older etcd, authentication waits for a pause
    prepare: |
      all sh -c 'install /usr/bin/etcd /usr/local/bin/etcd && systemctl restart etcd'
      on etcd-4 patronictl -c /etc/patroni/config.yml resume --wait
    set: {etcd_version: "3.5"}
    fails: true
    refuses: [consumer_too_old]
    says: [Patroni 3.0.2 of pg-main may log in only when it starts, patronictl pause]
    proves: "{{ leads }}"

  - name: While that is paused, authentication begins
    prepare: on etcd-4 patronictl -c /etc/patroni/config.yml pause --wait
    restore: |
      on etcd-4 systemctl restart patroni
      await on etcd-4 timeout 20 patronictl -c /etc/patroni/config.yml resume --wait
    says: ["after this run, restart Patroni on each host"]
    proves: "{{ leads }}"
