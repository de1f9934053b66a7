---
# etcd-3 has ufw, and the others firewalld. This machine is a client, and no member.
firewalls: |
  reaches() { timeout 3 bash -c ": </dev/tcp/$1/$2" 2>/dev/null; }
  shut() { ! reaches "$@"; }
  rules() { if [[ $1 == etcd-3 ]]; then on "$1" ufw status; else on "$1" sh -c 'firewall-cmd --list-all; firewall-cmd --permanent --list-all'; fi; }
  has() { [[ $(rules "$1") == *"$2"* ]]; }
  lacks() { local found; found=$(rules "$1") && [[ $found != *"$2"* ]]; }
# What a refusal advises for the first host.
advice: "firewall-cmd --permanent --zone=public --add-port=2379/tcp && firewall-cmd --zone=public --add-port=2379/tcp"

steps:
  - name: Home directories without programs are named, with and without requiretty
    prepare: |
      members 1 2 3
      for host in etcd-1 etcd-2 etcd-3 etcd-4; do
        on $host sh -ec '
          echo admin:Sudo.Password | chpasswd
          printf "%s\n" "admin ALL=(ALL:ALL) ALL" "Defaults use_pty, umask=0077, umask_override" >/etc/sudoers.d/admin
          for home in /home /root; do mount --bind $home $home; mount -o remount,bind,noexec $home; done'
      done
      for host in etcd-2 etcd-4; do on $host sh -c 'echo Defaults requiretty >>/etc/sudoers.d/admin'; done
    set: {ansible_user: admin, ansible_become_password: Sudo.Password}
    fails: true
    refuses: [io]
    leaves: []
    says:
      - "on {{ addresses[0] }}: the stored executable may not be started"
      - "on {{ addresses[1] }}: the stored executable may not be started"
      - set quorum_etcd_cache_dir
    omits: [Sudo.Password, exit code 126]

  - name: Closed ports are named before anything is installed
    prepare: |
      for host in etcd-1 etcd-2 etcd-4; do on $host sh -ec 'systemctl enable --quiet --now firewalld; firewall-cmd --state'; done
      on etcd-3 sh -ec 'ufw allow 22/tcp; ufw --force enable'
      on etcd-1 sh -ec 'firewall-cmd --permanent --add-port=2380/tcp; firewall-cmd --add-port=2380/tcp'
    set: {quorum_etcd_cache_dir: /var/cache}
    fails: true
    refuses: [port_closed]
    leaves: []
    says:
      - "firewalld on {{ addresses[0] }} closes port 2379 for clients:"
      - "{{ advice }}"
      - "firewalld on {{ addresses[1] }} closes port 2379 for clients and port 2380 for the other members"
      - "ufw on {{ addresses[2] }} closes port 2379 for clients and port 2380 for the other members"
      - -e etcd_firewall=true

  - name: The advised command opens one host, and etcd_firewall the others, with the peer port only for members
    prepare: |
      on etcd-1 sh -c {{ advice | quote }}
      mkdir -p {{ bed_dir }}/host_vars
      echo 'etcd_firewall: false' >{{ bed_dir }}/host_vars/{{ addresses[0] }}.yml
    set: {etcd_firewall: true}
    predicted: true
    says: [add rules to its firewall]
    proves: |
      {{ firewalls }}
      for address in {{ addresses[:3] | join(' ') }}; do reaches $address 2379; done
      for address in {{ addresses[1:3] | join(' ') }}; do shut $address 2380; done
      lacks etcd-1 priority=

  - name: The rules outlast a reload and a boot, and a second run changes nothing
    prepare: |
      on etcd-1 firewall-cmd --reload
      for host in etcd-2 etcd-3; do
        {{ testbed }} power-cut {{ bed }} $host
        {{ testbed }} power-on {{ bed }} $host
        await own $host endpoint health
        on $host sh -ec 'for home in /home /root; do mount --bind $home $home; mount -o remount,bind,noexec $home; done'
      done
      await on etcd-2 firewall-cmd --state
      for host in etcd-1 etcd-2 etcd-3; do await own $host endpoint health; done
    recap: 0
    leaves: []
    proves: |
      {{ firewalls }}
      for address in {{ addresses[1:3] | join(' ') }}; do reaches $address 2379; shut $address 2380; done

  - name: A backup is taken, drilled and fetched
    # The audit expects exactly the writes in the ledger.
    prepare: etcdctl etcd-1 put /hardened saved; cp {{ bed_dir }}/etcd.ledger {{ bed_dir }}/saved.ledger
    set: {etcd_backup_schedule: 2199-01-01 UTC, etcd_drill_schedule: 2199-01-01 UTC, etcd_backup_window: 3s}
    playbook: etcd-backup.yml
    args: [-t, "all,etcd_fetch"]
    proves: cp {{ bed_dir }}/files/backups/*.db {{ bed_dir }}/saved.db

  - name: It is restored from the controller
    prepare: etcdctl etcd-1 put /hardened later
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/saved.db", --skip-tags, etcd_pause]
    proves: |
      [[ $(etcdctl etcd-2 get --print-value-only /hardened) == saved ]]
      cp {{ bed_dir }}/saved.ledger {{ bed_dir }}/etcd.ledger

  - name: The members outside of the run let a joining host in
    prepare: members 1 2 3 4
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]
    proves: |
      {{ firewalls }}
      for host in etcd-2 etcd-3; do has $host {{ addresses[3] }}; done
      shut {{ addresses[3] }} 2380

  - name: A host that leaves loses the rules of runs, and keeps the user's
    prepare: on etcd-2 sh -ec 'firewall-cmd --permanent --add-port=8080/tcp; firewall-cmd --add-port=8080/tcp'
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[1] }}", --skip-tags, etcd_pause]
    pending: true
    proves: |
      {{ firewalls }}
      members 1 3 4
      lacks etcd-2 priority=
      has etcd-2 8080/tcp

  - name: The next run closes the peer port for it, and follows another client port
    prepare: on etcd-1 sh -ec 'firewall-cmd --permanent --add-port=2479/tcp; firewall-cmd --add-port=2479/tcp'
    set: {etcd_port: 2479}
    predicted: true
    says: [remove rules from its firewall]
    proves: |
      {{ firewalls }}
      for host in etcd-3 etcd-4; do
        lacks $host {{ addresses[1] }}
        lacks $host '2379/'
        lacks $host '"2379"'
      done
      for address in {{ addresses[2:] | join(' ') }}; do reaches $address 2479; done
      has etcd-1 2379/tcp

  - name: The removal of the cluster leaves only the rules of the user
    playbook: etcd-rm.yml
    args: [--skip-tags, etcd_pause]
    unaudited: there is no cluster
    proves: |
      {{ firewalls }}
      lacks etcd-3 quorum.etcd
      has etcd-3 22/tcp
      lacks etcd-4 priority=
      has etcd-1 2380/tcp
