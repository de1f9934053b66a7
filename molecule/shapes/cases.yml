---
tools: |
  cd {{ bed_dir }}
  # The inventory has these hosts from now on, each as "NAME: {VARIABLES}".
  hosts() {
    printf '%s\n' 'all: {vars: {ansible_ssh_common_args: -F {{ bed_dir }}/ssh_config}}' etcd: '  hosts:' >inventory.yml
    printf '    %s\n' "$@" >>inventory.yml
  }
  anew() { rm -rf ./*.ledger group_vars/etcd files; }
  # issue CA NAME NAMES [USAGES]
  issue() {
    openssl req -x509 -CA $1/ca/ca.crt -CAkey $1/ca/ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=$2 \
      -addext subjectAltName=$3 -addext extendedKeyUsage=${4:-serverAuth,clientAuth} -addext basicConstraints=CA:FALSE \
      -keyout $1/$2.key -out $1/$2.crt 2>/dev/null
  }
quickly: [--skip-tags, etcd_pause]

steps: "{{ names + life + plain + life + command + life + files + life }}"

# What each shape goes through. It ends without a cluster.
life:
  - name: Backups are set up
    set: {etcd_backup_window: 1, etcd_drill_schedule: Sun 05:00 UTC, etcd_defrag_schedule: Sun 03:00 UTC}
    playbook: etcd-backup.yml
    unscheduled: [defrag]
    pending: true
  - name: So is defragmentation
    playbook: etcd-maintain.yml
  - name: The status finds nothing critical
    playbook: etcd-status.yml
    args: [-t, "all,etcd_perf,etcd_preflight", -e, etcd_status_strict=true]
    omits: [the inventory is not applied, differs from the inventory, a new certificate is due, ignoring]
    unaudited: it changes nothing
  - name: A lost quorum is recovered
    prepare: for host in etcd-2 etcd-3; do on $host sh -c 'systemctl stop etcd; rm -r /data/etcd/member'; done
    playbook: etcd-recover.yml
    args: "{{ ['-e', 'etcd_recover_from=etcd-1'] + quickly }}"
  - name: A snapshot is restored
    prepare: on etcd-1 bash -lc 'ETCDCTL_ENDPOINTS=${ETCDCTL_ENDPOINTS%%,*} etcdctl snapshot save /root/saved.db'
    playbook: etcd-restore.yml
    args: "{{ ['-e', 'etcd_snapshot=etcd-1:/root/saved.db'] + quickly }}"
  - name: The cluster is upgraded
    prepare: test -d {{ bed_dir }}/releases || {{ root }}/testbed/etcd/archives {{ bed_dir }}/releases
    set: {etcd_install_method: archive, etcd_archive: "{{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz", etcd_version: '3.6'}
    playbook: etcd-upgrade.yml
  - name: And removed
    playbook: etcd-rm.yml
    args: "{{ quickly }}"
    unaudited: there is no cluster
    proves: |
      all test ! -e /etc/etcd
      rm {{ bed_dir }}/group_vars/etcd/etcd_{drill,defrag}_schedule.yml
      all sh -c 'rm -r /opt/etcd /usr/local/bin/etcd* /var/backups/etcd'

names:
  - name: A name with two addresses is refused
    prepare: |
      {{ tools }}
      hosts etcd-3: etcd-1: etcd-2:
      # As Debian's installer writes it. No host knows the others.
      for host in etcd-1 etcd-2 etcd-3 etcd-4; do on $host sh -c "printf '127.0.0.1 localhost\n127.0.1.1 $host\n' >/etc/hosts"; done
      on etcd-2 ip address add 192.0.2.12/24 dev eth0
    restore: on etcd-2 ip address delete 192.0.2.12/24 dev eth0
    fails: true
    recap: 0
    refuses: [invalid_address]
    says: ["{{ addresses[1] }} and 192.0.2.12"]
  - name: Three host names are a complete inventory
    says: ["has the members etcd-1, etcd-2, etcd-3", "https://{{ addresses[0] }}:2379"]
  - name: Tags select their steps also after names are resolved
    args: [-t, etcd_conf, -e, etcd_heartbeat_interval=150]
    leaves: [file /etc/etcd/etcd.conf]
    says: [applies these keys only after a restart]
    pending: true
  - name: The next run writes the settings back
    leaves: [file /etc/etcd/etcd.conf]
  - name: A fourth one joins
    prepare: |
      {{ tools }}
      hosts etcd-4: etcd-1: etcd-2: etcd-3:
    playbook: bin/etcd-add
    args: [etcd-4, --yes]
  - name: It is removed while it is down
    prepare: "{{ testbed }} power-cut {{ bed }} etcd-4"
    restore: |
      {{ tools }}
      hosts etcd-1: etcd-2: etcd-3:
    playbook: etcd-rm.yml
    args: "{{ ['-l', 'etcd-4', '--timeout', '2'] + quickly }}"
    unaudited: the others still list it in their files
  - name: A variable does not take TLS away
    args: [-e, etcd_tls=false]
    fails: true
    leaves: []
    refuses: [weakens]
  - name: Nor authentication
    args: [-e, etcd_authentication=false]
    fails: true
    leaves: []
    refuses: [weakens]
  - name: The CA is rotated, with that of an application
    prepare: cp {{ bed_dir }}/files/pki/ca/ca.crt {{ bed_dir }}/first.crt
    set:
      etcd_consumers: [{name: tool, hosts: [etcd-3], user: {password: Tool.Secret, readwrite: [/tool/]}, certificate: {directory: /etc/tool},
                        endpoints: {path: /etc/tool/etcd.env}}]
    args: [-t, etcd_ca_rotate]
    proves: |
      cd {{ bed_dir }}
      cmp first.crt files/pki/ca/retired-*/old.crt
      if cmp first.crt files/pki/ca/ca.crt; then exit 1; fi
      [[ $(grep -c BEGIN files/pki/ca/ca.crt) == 1 ]]
      on etcd-3 cat /etc/tool/ca.crt | cmp - files/pki/ca/ca.crt
  - name: Own files without the peer name are refused
    prepare: |
      {{ tools }}
      for n in 1 2 3; do issue files/pki etcd-$n IP:$(<etcd-$n/address); done
      for kind in cert:crt key:key; do
        echo "etcd_${kind%:*}_file: $PWD/files/pki/{"{\ inventory_hostname\ }"}.${kind#*:}"
      done >own.yml
      printf '%s\n' 'etcd_cert_method: files' "etcd_ca_file: $PWD/files/pki/ca/ca.crt" 'etcd_consumers: []' >>own.yml
    args: [-e, "@{{ bed_dir }}/own.yml"]
    fails: true
    leaves: []
    refuses: [open_peer_port]
    says: [it lacks the name quorum-peer-etcd, "{allowed-hostname: []}"]
  - name: They are accepted once the members do not require it
    args: [-e, '{"etcd_config_extra": {"bcrypt-cost": 4, "peer-transport-security": {"allowed-hostname": []}}}']
    unaudited: the inventory is as before
    proves: |
      {{ shared }}/play {{ bed }} etcd.yml -e @{{ bed_dir }}/own.yml \
        -e '{"etcd_config_extra": {"bcrypt-cost": 4, "peer-transport-security": {"allowed-hostname": []} } }'
      on etcd-2 cat /etc/etcd/server.crt | cmp - {{ bed_dir }}/files/pki/etcd-2.crt
  - name: And the collection's CA issues them again

plain:
  - name: A cluster without TLS and authentication, on all addresses
    prepare: |
      {{ tools }}
      anew
      setting etcd_tls false
      setting etcd_authentication false
      setting etcd_listen_address 0.0.0.0
    predicted: true
    says: [cluster etcd has no TLS, cluster etcd has no authentication]
    proves: |
      test ! -e {{ bed_dir }}/files/pki/ca
      all test ! -e /etc/etcd/server.key

command:
  - name: DNS names in URLs, a network for peers, names of its own, no group, and cfssl
    prepare: |
      {{ tools }}
      anew
      for n in 1 2 3; do
        on etcd-$n ip address add 192.0.2.1$n/24 dev eth0
        on etcd-$n sh -c "sed -i 's/^127.0.1.1.*/& etcd-$n.test/' /etc/hosts"
        for other in 1 2 3; do ((n == other)) || on etcd-$n sh -c "echo $(<etcd-$other/address) etcd-$other.test >>/etc/hosts"; done
        lines+=("etcd-$n: {etcd_name: n$n, etcd_address: etcd-$n.test, etcd_peer_address: 192.0.2.1$n}")
      done
      hosts "${lines[@]}"
      ca cfssl
      setting etcd_cluster main
      setting etcd_cert_method command
      setting etcd_ca_file $PWD/cfssl/ca/ca.crt
      setting etcd_cert_command "cfssl sign -ca $PWD/cfssl/ca/ca.crt -ca-key $PWD/cfssl/ca/ca.key -"
    says: ["cluster main has the members n1, n2, n3", "https://etcd-1.test:2379"]
    proves: |
      test ! -e {{ bed_dir }}/files/pki/ca
      [[ $(etcdctl etcd-1 member list) == *"n2, https://192.0.2.12:2380, https://etcd-2.test:2379"* ]]
  - name: A command that fails leaves the certificates
    args: [-e, etcd_cert_names=more.test, -e, '{"etcd_cert_command": "echo no token >&2; false"}']
    fails: true
    leaves: []
    says: [etcd_cert_command has not signed the request, no token]

files:
  - name: Files with a wrong name, usage, key or CA are refused before any change
    prepare: |
      {{ tools }}
      anew
      hosts etcd-1: etcd-2: etcd-3:
      for n in 1 2 3; do on etcd-$n ip address delete 192.0.2.1$n/24 dev eth0; done
      ca clients
      ca peers -subj /CN=peers
      issue clients etcd-1 IP:192.0.2.1
      issue clients etcd-2 IP:{{ addresses[1] }} serverAuth
      issue peers etcd-3 IP:{{ addresses[2] }}
      cp peers/etcd-3.crt clients
      cp clients/etcd-1.key clients/etcd-3.key
      for n in 1 2 3; do issue peers etcd-$n IP:$(<etcd-$n/address); done
      setting etcd_cert_method files
      for kind in cert:crt key:key; do
        setting etcd_${kind%:*}_file "\"$PWD/clients/{"{\ inventory_hostname\ }"}.${kind#*:}\""
        setting etcd_peer_${kind%:*}_file "\"$PWD/peers/{"{\ inventory_hostname\ }"}.${kind#*:}\""
      done
      setting etcd_ca_file $PWD/clients/ca/ca.crt
      setting etcd_peer_ca_file $PWD/peers/ca/ca.crt
    fails: true
    recap: 0
    says: ["lacks the subject alternative name {{ addresses[0] }}", lacks the usage clientAuth, the key of another certificate, no CA in the CA file]
  - name: Separate CAs for clients and peers
    prepare: |
      {{ tools }}
      for n in 1 2 3; do issue clients etcd-$n IP:$(<etcd-$n/address); done
    proves: on etcd-2 cat /etc/etcd/peer-ca.crt | cmp - {{ bed_dir }}/peers/ca/ca.crt
  - name: Another CA at once would cut the members off from each other
    prepare: cd {{ bed_dir }}; mv peers peers.kept; cp -r clients peers
    restore: cd {{ bed_dir }}; rm -r peers; mv peers.kept peers
    fails: true
    leaves: []
    says: [it has another CA than the running member]
