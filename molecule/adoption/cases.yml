---
layout: "{{ lookup('env', 'LAYOUT') or 'autobase-http' }}"
is_plain: "{{ layout in ['debian', 'flags', 'autobase-http'] }}"
pki: "{{ bed_dir }}/foreign"
# How its clients have always connected.
client: >-
  --endpoints {{ addresses[:3] | map('regex_replace', '^', 'http://' if is_plain else 'https://') | join(':2379,') }}:2379
  {{ '' if is_plain else '--cacert ' ~ pki ~ '/ca.crt --cert ' ~ pki ~ '/client.crt --key ' ~ pki ~ '/client.key' }}
tools: |
  as_client() { "$("{{ root }}/testbed/etcd/build" 3.5)/etcdctl" {{ client }} --dial-timeout 15s --command-timeout 20s "$@"; }
  same_members() { as_client member list | cut -d, -f1,3 | grep -v etcd-4 | cmp - {{ pki }}/members; }
  # All that starts or configures the old members, and their processes.
  theirs() {
    all sh -c 'grep -ls etcd /proc/[0-9]*/comm; find /etc/etcd* /etc/default/etcd /etc/ssl/etcd /etc/kubernetes /etc/systemd/system/etcd* \
      /etc/profile.d -type f -printf "%p %u %m " -exec sha256sum {} \; 2>/dev/null | sort'
  }
  events() { all systemctl show etcd-events --property=MainPID; }
  # The services that depend on the member are as they were.
  dependents() { await all sh -c 'test "$(systemctl is-active app bound behind idle | xargs)" = "active active active inactive"'; }
  # Gives the first member of the layout server-only a certificate with an RSA key of this size.
  reissue() {
    openssl req -x509 -CA {{ pki }}/ca.crt -CAkey {{ pki }}/ca.key -newkey rsa:$1 -nodes -days 3650 -subj /CN=server \
      -addext subjectAltName=IP:{{ addresses[0] }},IP:127.0.0.1 -addext extendedKeyUsage=serverAuth -addext basicConstraints=CA:FALSE \
      -keyout {{ pki }}/new.key -out {{ pki }}/new.crt
    on etcd-1 sh -c 'cat >/etc/pki/server-key.pem' <{{ pki }}/new.key
    on etcd-1 sh -c 'cat >/etc/pki/server.pem' <{{ pki }}/new.crt
  }
takeover: [-t, etcd_takeover]
dropping: "{{ ['-e', 'etcd_force=settings'] if layout == 'hardened' else [] }}"
# After a takeover, an old unit with another name only requires the member. What is bound to that name keeps running.
stays_bound: "{{ layout != 'hardened' }}"
events_drop_ins: /etc/systemd/system/etcd-events.service.d
log_remedy: chgrp etcd /var/log/etcd.log && chmod g+w /var/log/etcd.log
series: "{{ '3.7' if layout == 'kubespray' else '3.6' }}"
upgrading: "{{ ['-e', 'etcd_upgrade_path=true'] + (['-e', 'etcd_force=release'] if layout == 'kubespray' else []) }}"
ending: "{{ rotation if layout == 'autobase' else removal }}"

steps: >-
  {{ guest[:1] + server_only + bound if layout == 'server-only' else
     guest + (pod if layout == 'kubeadm' else (reboot if layout in ['debian', 'kubespray'] else []) + (events if layout == 'kubespray' else [])
              + (log if layout == 'flags-tls' else []) + owner + (v2 if layout == 'githubixx' else [])
              + upgrade + (growth + hardening if is_plain else described + restore + growth + ending)) }}

guest:
  - name: The inventory of the hosts alone is refused, with the way to adopt them
    prepare: |
      {{ tools }}
      rm {{ bed_dir }}/group_vars/all.yml
      members 1 2 3
      {{ shared }}/supervisor {{ bed }} etcd-4 package
      {{ root }}/testbed/layouts {{ bed }} {{ layout }}
      all sh -c 'unit() { printf "[Unit]\n$2\n[Service]\nExecStart=/bin/sleep infinity\n" >/etc/systemd/system/$1.service; }
        unit app Requires=$0; unit bound "BindsTo=$0\nAfter=$0"; unit behind Requires=bound.service; unit idle BindsTo=$0
        systemctl start app behind' {{ {'hardened': 'etcd-member.service', 'kubeadm': 'kubelet.service'}[layout] | default('etcd.service') }}
      theirs >{{ pki }}/theirs
      events >{{ pki }}/events
    fails: true
    says: [etcd-adopt.yml]

  - name: The cluster is described
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/adopted.yml"]
    says: [cluster etcd has the members, nothing was changed on the hosts, "etcd-status.yml -i {{ bed_dir }}/adopted.yml"]
    foreign: true
    proves: |
      {{ tools }}
      theirs | cmp - {{ pki }}/theirs
      mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml

  - name: Its status and its diagnosis work without a takeover
    playbook: etcd-status.yml
    args: [-t, "all,etcd_diagnose,etcd_usage", -e, etcd_status_strict=true]
    says: [leader, another installer has set up the members, .tar.gz, LARGEST KEYS]
    omits: [does not serve, the inventory is not applied, differs from the inventory, ignoring, .service is inactive]
    foreign: true

  - name: So does defragmentation
    playbook: etcd-maintain.yml
    args: [-t, "etcd_compact,etcd_defrag"]
    says: [done - compact cluster etcd]
    foreign: true
    proves: |
      {{ tools }}
      theirs | cmp - {{ pki }}/theirs

  - name: An application gets its endpoints
    in_test_all: the scenario consumers, on members of our own
    playbook: etcd-consumers.yml
    args: [-e, "{{ {'etcd_consumers': [{'name': 'app', 'endpoints': {'path': bed_dir ~ '/app.env'}}]} | to_json }}"]
    foreign: true
    proves: |
      {{ tools }}
      theirs | cmp - {{ pki }}/theirs
      grep -F {{ addresses[2] }}:2379 {{ bed_dir }}/app.env

  - name: Backups work too, with a recording
    set: {etcd_recording: true}
    playbook: etcd-backup.yml
    foreign: true
    proves: all systemctl start etcd-backup

reboot:
  - name: A reboot would apply settings that were changed since the start
    prepare: on etcd-2 touch --no-create /etc/default/etcd /etc/etcd.env
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    fails: true
    says: [systemctl daemon-reload && systemctl restart etcd.service]

  - name: Its hosts reboot without a takeover
    prepare: |
      {{ tools }}
      events | cmp - {{ pki }}/events
      all touch /run/old
      on etcd-2 sh -c 'systemctl daemon-reload && systemctl restart etcd.service'
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    foreign: true
    # These do not start at boot.
    restore: all systemctl start app bound behind
    proves: |
      {{ tools }}
      all test ! -e /run/old
      # A second cluster on these hosts is back, with new processes.
      [[ $(events | grep -c =0) == "$(grep -c =0 {{ pki }}/events)" ]]
      events >{{ pki }}/events

events:
  - name: No host reboots while the second cluster on them lacks a member, or one would not start at boot
    prepare: |
      all touch /run/old
      on etcd-3 systemctl stop etcd-events
      on etcd-2 systemctl disable etcd-events
    restore: on etcd-2 systemctl enable etcd-events
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    fails: true
    recap: 0
    says: ["{{ addresses[0] }} also runs etcd-events.service", etcd3-events, systemctl enable etcd-events.service, -e etcd_force=second_instance]
    proves: all test -e /run/old

  - name: The override for that cluster lets a host reboot
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -l, "{{ addresses[0] }}", -e, etcd_force=second_instance]
    foreign: true
    restore: |
      on etcd-3 systemctl start etcd-events
      on etcd-1 systemctl start etcd-events
    proves: on etcd-1 test ! -e /run/old

  - name: The run stops at a host whose second instance does not return
    prepare: |
      all sh -c 'touch /run/old; mkdir -p $0; printf "[Unit]\nConditionPathExists=/run/old\n" >$0/late.conf' {{ events_drop_ins }}
    restore: all sh -c 'rm -r {{ events_drop_ins }}; systemctl daemon-reload; systemctl start etcd-events'
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, etcd_reboot_timeout=60]
    fails: true
    says: ["etcd-events.service, a member of another cluster, does not serve within 60 s (it does not run)"]
    proves: test "$(all sh -c 'test -e /run/old || hostname' | wc -l)" = 1

  - name: Once that serves, the same command goes on
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot, -e, etcd_reboot_timeout=60]
    says: [has rebooted in an earlier run]
    foreign: true
    restore: all systemctl start app bound behind
    proves: |
      {{ tools }}
      all test ! -e /run/old
      all systemctl is-active etcd-events
      events >{{ pki }}/events

pod:
  - name: A static pod is not taken over
    playbook: etcd-adopt.yml
    args: "{{ takeover }}"
    fails: true
    recap: 0
    says: [it is a static pod]

  - name: Nor while it is down
    prepare: all sh -c 'systemctl stop kubelet; useradd --system etcd'
    fails: true
    recap: 0
    says: [the static pod /etc/kubernetes/manifests/etcd.yaml, start the kubelet]

  - name: Its drills keep their user meanwhile
    playbook: etcd-backup.yml
    args: [-t, etcd_backup_conf]
    recap: 0
    unaudited: no member runs
    proves: "all grep -q '\"user\": \"nobody\"' /etc/etcd/backup.json"

server_only:
  - name: A description names a short key, and recommends no takeover
    prepare: |
      {{ tools }}
      reissue 1024
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/adopted.yml"]
    says: ["{{ addresses[0] }}: cannot be taken over with /etc/pki/server.pem", its RSA key has 1024 bits]
    omits: [take them over]
    foreign: true
    proves: mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml

  - name: The takeover is refused, with a next step that helps
    playbook: etcd-adopt.yml
    args: "{{ takeover }}"
    fails: true
    recap: 0
    says: [at least 2048 bits of RSA]
    proves: |
      {{ tools }}
      reissue 2048

  - name: The description names the certificate for peers as that of clients
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/adopted.yml"]
    says: [take them over]
    foreign: true
    proves: |
      grep 'etcd_client_cert_file: /etc/pki/peer.pem' {{ bed_dir }}/adopted.yml
      mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml

  - name: The members are taken over with it
    playbook: etcd-adopt.yml
    args: "{{ takeover }}"
    says: [done - take over, "unset ${!ETCDCTL_@}"]
    proves: |
      {{ tools }}
      script='etcdctl --endpoints https://{{ addresses[0] }}:2379 --cacert /etc/etcd/ca.crt --cert $0 --key $1 get /app/old'
      on etcd-1 bash -lc 'files="$ETCDCTL_CERT $ETCDCTL_KEY"; ! sh -c "$0" $files && unset ${!ETCDCTL_@} && sh -c "$0" $files' "$script"
      same_members
      [[ $(etcdctl etcd-1 get --print-value-only /app/old) == written ]]

  - name: A run then changes nothing
    recap: 0

bound:
  - name: A stop names the units that stop with the members
    prepare: on etcd-1 sh -c 'printf "[Install]\nWantedBy=multi-user.target\n" >>/etc/systemd/system/behind.service; systemctl enable behind'
    playbook: etcd-maintain.yml
    args: [-t, etcd_stop]
    says: ["systemd stops behind.service, bound.service"]
    unaudited: nothing runs

  - name: A start spares one that was disabled since, and names one that fails
    prepare: |
      on etcd-1 systemctl disable behind
      on etcd-2 sh -c 'echo ExecStartPre=/bin/false >>/etc/systemd/system/bound.service; systemctl daemon-reload'
      on etcd-3 systemctl start --no-block etcd
    playbook: etcd-maintain.yml
    args: [-t, etcd_start]
    says: [see systemctl status behind.service bound.service, "on {{ addresses[0] }}, bound.service had stopped"]
    proves: test "$(on etcd-1 systemctl is-active bound behind | xargs)" = "active inactive"

  - name: Where the member was started by hand, a later restart starts none of them
    set: {etcd_quota_backend_bytes: 3000000000}
    says: [run systemctl start behind.service bound.service]
    proves: |
      test "$(on etcd-3 systemctl is-active bound behind | xargs)" = "inactive inactive"
      on etcd-3 systemctl start behind.service bound.service
      test "$(on etcd-3 systemctl is-active bound behind | xargs)" = "active active"

log:
  - name: A log that only root can write is refused first, with a command that helps
    playbook: etcd-adopt.yml
    args: "{{ takeover }}"
    fails: true
    recap: 0
    says: [user etcd cannot write /var/log/etcd.log, "{{ log_remedy }}"]
    proves: all sh -c '{{ log_remedy }}'

owner:
  - name: Check mode names the units that would stop with the members
    playbook: etcd-adopt.yml
    args: "{{ takeover + dropping + ['--check'] }}"
    says: ["systemd stops behind.service, bound.service"]
    foreign: true

  - name: A member that does not come back gets its old unit and files again
    prepare: |
      {{ tools }}
      theirs | grep -v ^/proc >{{ pki }}/theirs
      # Only the new unit has that directory.
      all sh -c 'mkdir -p /etc/systemd/system/service.d
        printf "[Service]\nExecStartPre=/bin/test %%n != etcd.service -o ! -d /run/etcd\n" >/etc/systemd/system/service.d/break.conf'
    restore: all sh -c 'rm /etc/systemd/system/service.d/break.conf; systemctl daemon-reload'
    playbook: etcd-adopt.yml
    args: "{{ takeover + dropping }}"
    writer: [client]
    connects: "{{ client }}"
    fails: true
    says: [was not taken over, it runs with its old unit and files again]
    proves: |
      {{ tools }}
      theirs | grep -v ^/proc | diff - {{ pki }}/theirs
      as_client endpoint health
      dependents

  - name: The members are taken over
    playbook: etcd-adopt.yml
    args: "{{ takeover + dropping }}"
    writer: [client]
    connects: "{{ client }}"
    says: [done - take over, /var/backups/etcd/takeover-etcd]
    proves: |
      {{ tools }}
      same_members
      [[ $(as_client get --print-value-only /app/old) == written ]]
      events | cmp - {{ pki }}/events
      dependents
      # That starts the old unit's name, which must not run a second etcd, nor give the data back.
      all systemctl restart app
      all sh -c 'test "$(find /var/lib/etcd -name member -printf %u)" = etcd && ! grep -s chown /etc/systemd/system/etcd-member.service'

  - name: An old unit that an earlier release has left is replaced, and no member restarts
    prepare: |
      all systemctl show etcd --property=InvocationID >{{ pki }}/started
      all sh -c 'printf "%s\n" "# The unit from before a takeover by quorum.etcd, until the next run finishes that." "[Service]" \
        "ExecStart=/usr/local/bin/etcd" "ExecStartPre=+/bin/chown -R -H 0:0 /var/lib/etcd" >/etc/systemd/system/kv.service'
    playbook: etcd-adopt.yml
    args: "{{ takeover }}"
    proves: |
      all systemctl start kv
      all sh -c 'test "$(find /var/lib/etcd -name member -printf %u)" = etcd && systemctl stop kv && rm /etc/systemd/system/kv.service'
      all systemctl show etcd --property=InvocationID | cmp - {{ pki }}/started

  - name: Then a run changes nothing
    in_test_all: check mode in the last audit
    recap: 0

v2:
  - name: The v2 API ends, which the next series does not have
    prepare: sed -i /enable-v2/d {{ bed_dir }}/inventory.yml

  - name: No release is installed where the user etcd could replace it
    prepare: "{{ root }}/testbed/etcd/archives {{ bed_dir }}/releases"
    playbook: etcd-upgrade.yml
    args: [-e, etcd_install_method=archive, -e, etcd_version=3.6, -e, "etcd_archive={{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"]
    fails: true
    recap: 0
    says: ["chown root:root /opt/etcd && chmod 755 /opt/etcd"]
    proves: all sh -c 'chown root:root /opt/etcd && chmod 755 /opt/etcd'

upgrade:
  - name: Check mode of an upgrade names the units that would stop with the members
    in_test_all: check mode of the takeover, which names the same units
    prepare: test -d {{ bed_dir }}/releases || {{ root }}/testbed/etcd/archives {{ bed_dir }}/releases
    set: &archive
      etcd_install_method: archive
      etcd_archive: "{{ bed_dir }}/releases/etcd-v{version}-linux.tar.gz"
      etcd_version: "{{ series }}"
    playbook: etcd-upgrade.yml
    args: "{{ upgrading + ['--check'] }}"
    says: "{{ ['systemd stops behind.service, bound.service'] if stays_bound else [] }}"
    omits: "{{ [] if stays_bound else ['systemd stops'] }}"
    unaudited: the inventory has the release of the next step

  - name: The cluster is upgraded
    prepare: |
      test -d {{ bed_dir }}/releases || {{ root }}/testbed/etcd/archives {{ bed_dir }}/releases
      all systemctl show bound behind --property=InvocationID >{{ pki }}/bound
    set: *archive
    playbook: etcd-upgrade.yml
    args: "{{ upgrading }}"
    writer: [client]
    connects: "{{ client }}"
    proves: |
      {{ tools }}
      dependents
      [[ $(all systemctl show bound behind --property=InvocationID) {{ '!=' if stays_bound else '==' }} "$(<{{ pki }}/bound)" ]]

described:
  - name: Another description says that the first one is better, and names no link of the takeover
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/again.yml"]
    says: [prefer the inventory that it is run with]
    proves: on etcd-1 test ! -L "$(sed -n 's/^ *etcd_key_file. //p' {{ bed_dir }}/again.yml | head -1)"

  - name: A run with that description only has the backups use the copies that it names
    args: [-i, "{{ bed_dir }}/again.yml"]
    # A backup that is due writes its claim.
    leaves: [" file /etc/etcd/(backup|autopilot).json ", " revision "]
    pending: true

  - name: The first description takes that back
    leaves: [" file /etc/etcd/(backup|autopilot).json ", " revision "]
    alters: [/etc/etcd/backup.json]

restore:
  - name: It is restored, and the services that depend on it run
    prepare: on etcd-1 bash -lec 'ETCDCTL_ENDPOINTS=https://{{ addresses[0] }}:2379 etcdctl snapshot save /root/it.db'
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/root/it.db", --skip-tags, etcd_pause]
    proves: |
      {{ tools }}
      dependents
      as_client member list | cut -d, -f1,3 >{{ pki }}/members

growth:
  - name: It grows, with a certificate of its own CA
    prepare: |
      cd {{ bed_dir }}
      own="etcd_name: etcd-4, etcd_version: '$(ls releases | sed -n 's/^etcd-v\({{ series }}.[0-9]*\)-.*/\1/p')'"
      {% if not is_plain %}
      mkdir -p files/pki/ca
      cp foreign/ca.crt foreign/ca.key files/pki/ca
      own+=", etcd_cert_method: ca, etcd_peer_cert_file: ''"
      {% endif %}
      {% if layout == 'flags-tls' %}
      on etcd-4 sh -c 'touch /var/log/etcd.log && {{ log_remedy }}'
      {% endif %}
      sed -i "s|^  hosts:$|&\n    {{ addresses[3] }}: {$own}|" inventory.yml
    args: [-l, "{{ addresses[3] }}", -e, etcd_init=existing]
    writer: [client]
    connects: "{{ client }}"
    proves: |
      {{ tools }}
      same_members

rotation:
  - name: With certificates of the collection, no member keeps the key that all had
    prepare: sed -i -E '/^ +etcd_(cert_method|cert_remote_src|(ca|cert|key)_file):/d' {{ bed_dir }}/inventory.yml
    writer: [client]
    connects: "{{ client }}"
    proves: |
      shared=$(openssl pkey -pubout -in {{ pki }}/etcd.key | sed -n 2p)
      for host in etcd-1 etcd-2 etcd-3; do
        key=$(on $host cat /etc/etcd/server.crt | openssl x509 -noout -pubkey | sed -n 2p)
        [[ $key != "$shared" ]]
      done

  - name: A rotation would lock out the clients of the installer
    args: [-t, etcd_ca_rotate]
    fails: true
    recap: 0
    refuses: [rotation_unsafe]
    says: [-e etcd_force=in_use]

  - name: It is forced, and they are locked out
    args: [-t, etcd_ca_rotate, -e, etcd_force=in_use]
    proves: |
      {{ tools }}
      if as_client --command-timeout 2s --dial-timeout 2s get /app/old; then exit 1; fi

removal:
  - name: A member is removed, with its links to the installer's certificates
    playbook: etcd-rm.yml
    args: [-l, "{{ addresses[2] }}", --skip-tags, etcd_pause]
    says: [delete them once nothing there uses them]
    omits: [has not written]
    pending: true
    proves: |
      on etcd-3 sh -c 'test ! -L /etc/etcd/server.key -a ! -e /etc/etcd/server.key'
      awk -v host={{ addresses[2] }} '!/^     / { leaves = index($0, host) } !leaves' {{ bed_dir }}/inventory.yml >{{ pki }}/staying.yml
      mv {{ pki }}/staying.yml {{ bed_dir }}/inventory.yml

hardening:
  - name: TLS alone would lock its clients out
    in_test_all: the tests of the refusal plain_http
    set: {etcd_tls: true}
    fails: true
    recap: 0
    refuses: [plain_http]
    says: ["set etcd_plain_clients: true"]

  - name: It moves to TLS while they go on with http
    set: {etcd_tls: true, etcd_plain_clients: true}
    writer: [client]
    connects: "{{ client }}"
    says: [done - move to TLS]
    proves: |
      {{ tools }}
      same_members

  - name: Authentication would lock out a Patroni
    in_test_all: the tests of the refusal clients_locked_out
    prepare: etcdctl etcd-1 put /service/pg/leader db1
    set: {etcd_plain_clients: false, etcd_authentication: true}
    fails: true
    recap: 0
    says: [authentication would lock Patroni cluster pg in /service out of cluster etcd]

  - name: With a user for it, http ends and authentication begins
    prepare: etcdctl etcd-1 put /service/pg/leader db1
    set:
      etcd_plain_clients: false
      etcd_authentication: true
      etcd_consumers: [{name: pg, user: {password: Pg.Secret, readwrite: [/service/pg/]}, endpoints: {path: "{{ bed_dir }}/pg.env"},
                        certificate: {directory: "{{ bed_dir }}/pg"}}]
    proves: |
      {{ tools }}
      if as_client --command-timeout 1s --dial-timeout 1s get /app/old; then exit 1; fi
