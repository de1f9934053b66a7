---
layout: "{{ lookup('env', 'LAYOUT') or 'debian' }}"
is_plain: "{{ layout in ['debian', 'flags', 'autobase-http'] }}"
unit: "{{ 'etcd-member' if layout == 'hardened' else 'etcd' }}.service"
data: "{{ '/var/lib/etcd/default' if layout == 'debian' else '/var/lib/etcd' }}"
pki: "{{ bed_dir }}/foreign"
fence: /etc/systemd/system/{{ unit }}.d/stopped-by-quorum-etcd.conf
tools: |
  # ask N ARGUMENT...: etcdctl on the member of that host.
  ask() {
    "$("{{ root }}/testbed/etcd/build" 3.5)/etcdctl" --endpoints "{{ 'http' if is_plain else 'https' }}://$(<{{ bed_dir }}/etcd-$1/address):2379" \
      {{ '' if is_plain else '--cacert ' ~ pki ~ '/ca.crt --cert ' ~ pki ~ '/client.crt --key ' ~ pki ~ '/client.key' }} \
      --dial-timeout 15s --command-timeout 20s "${@:2}"
  }
  # All that starts or configures the members, and which units are enabled.
  theirs() {
    all sh -c 'find /etc/etcd* /etc/default/etcd /etc/systemd/system/etcd* /usr/lib/systemd/system/etcd* /etc/systemd/system/*.wants/etcd* \
      -printf "%p %u %g %m %l\n" -type f -exec sha256sum {} \; 2>/dev/null | sort'
  }
  # Each of three voters runs under its own unit, has the old key, and writes. Nothing of the installer has changed.
  repaired() {
    local n
    theirs | diff {{ pki }}/theirs -
    all systemctl is-active {{ unit }}
    all sh -c 'test "$(pgrep -x etcd)" = "$(systemctl show --value --property=MainPID {{ unit }})"'
    for n in 1 2 3; do
      [[ $(ask $n get --print-value-only /app/old) == written ]]
      ask $n put /app/after $n
      [[ $(ask $n member list | grep -c ', started, .*, false$') == 3 ]]
      prints_nothing ask $n alarm list
    done
  }
  halt() { on etcd-$1 systemctl stop {{ unit }}; }
  launch() { on etcd-$1 sh -c 'systemctl reset-failed {{ unit }}; systemctl start --no-block {{ unit }}'; }
  has_crashed() { on etcd-$1 sh -c 'systemctl show --value --property=SubState {{ unit }} | grep -E "failed|auto-restart"'; }
  crash() { launch $1; await has_crashed $1; }
  # Holds a crash loop at the start of its second run, until `variable` replaces the drop-in.
  is_held() { on etcd-$1 sh -c 'systemctl show --property=SubState,NRestarts {{ unit }} | sort | xargs | grep "=1 SubState=start-pre"'; }
  crash_and_hold() {
    on etcd-$1 sh -c 'mkdir -p $0; printf "%s\n" [Service] Restart=always RestartSec=0 TimeoutStartSec=600 "$1" >$0/fault.conf; systemctl daemon-reload' \
      /run/systemd/system/{{ unit }}.d 'ExecStartPre=+/bin/sh -c "mkdir /run/crashed || sleep 600"'
    launch $1
    await is_held $1
  }
  damage() { on etcd-$1 dd if=/dev/zero of={{ data }}/member/snap/db bs=4096 count=2 conv=notrunc status=none; }
  empty() { on etcd-$1 rm -r {{ data }}/member; }
  # A variable for the member until the next call.
  variable() {
    on etcd-$1 sh -c 'mkdir -p $0; printf "[Service]\n${1:+Environment=$1}\n" >$0/fault.conf; systemctl daemon-reload' \
      /run/systemd/system/{{ unit }}.d "${2-}"
  }
is_repaired: |
  {{ tools }}
  repaired
by_names: the audit needs the described inventory, so the step's own commands run it
is_audited: |
  {{ is_repaired }}
  INVENTORY='' audit --foreign
names: |
  all:
    hosts: {'{{ addresses[0] }}': {}, '{{ addresses[1] }}': {}, '{{ addresses[2] }}': {}}
    vars:
      ansible_user: root
      ansible_ssh_private_key_file: {{ bed_dir }}/key
      ansible_ssh_common_args: -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR
quick: [--skip-tags, etcd_pause]
from_first: [-e, "etcd_recover_from={{ addresses[0] }}", --skip-tags, etcd_pause]

steps: "{{ down + with_quorum + without_quorum + ([] if is_plain else certificates) + ending }}"

down:
  - name: Check mode finds members that are down, with the cause, from the names of their hosts
    prepare: |
      {{ tools }}
      rm {{ bed_dir }}/group_vars/all.yml
      members 1 2 3
      {{ root }}/testbed/layouts {{ bed }} {{ layout }}
      {% if layout == 'hardened' %}
      # Its user reads the key for peers only through a supplementary group.
      all sh -c 'groupadd keys; usermod -aG keys etcd; chown root:keys /etc/etcd/peer-key.pem; chmod 640 /etc/etcd/peer-key.pem'
      {% endif %}
      theirs >{{ pki }}/theirs
      for n in 1 2 3; do ask $n get /app/old; done
      for n in 1 2 3; do halt $n; done
      damage 2
      crash_and_hold 2
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: [--check]
    says: ["on {{ addresses[0] }}, as {{ unit }}, in {{ data }}", "{{ unit }} is inactive", its log says, start the members]
    omits: [takeover]
    unaudited: no member runs
    proves: |
      {{ tools }}
      theirs | diff {{ pki }}/theirs -
      on etcd-1 sh -c '! pgrep -x etcd'

  - name: They are described while they are down
    prepare: |
      {{ tools }}
      halt 2
      variable 2
      crash 2
    playbook: etcd-adopt.yml
    args: [-e, "etcd_adopt_inventory={{ bed_dir }}/adopted.yml"]
    says: [cluster etcd has the members, "{{ addresses[1] }}: {{ unit }} is down", start or repair those that are down]
    omits: [take them over]
    unaudited: no member runs
    proves: mv {{ bed_dir }}/adopted.yml {{ bed_dir }}/inventory.yml

  - name: Two of them start, and the damaged one gets its data from them
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [is damaged, keeps the data of member]
    foreign: true
    proves: "{{ is_repaired }}"

with_quorum:
  - name: A full cluster writes again
    prepare: |
      {{ tools }}
      variable 1 ETCD_QUOTA_BACKEND_BYTES=1
      on etcd-1 systemctl restart {{ unit }}
      is_full() { [[ $(ask 1 put /app/more value 2>&1) == *'space exceeded'* ]]; }
      await is_full
      variable 1
      on etcd-1 systemctl restart {{ unit }}
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [disarm NOSPACE]
    foreign: true
    proves: "{{ is_repaired }}"

  - name: A database that stays full is named, although no alarm is raised
    prepare: |
      {{ tools }}
      variable 1 ETCD_QUOTA_BACKEND_BYTES=1
      on etcd-1 systemctl restart {{ unit }}
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    fails: true
    refuses: [quota_exceeded]
    says: [has reached its, larger than the quota]
    proves: |
      {{ tools }}
      variable 1
      on etcd-1 systemctl restart {{ unit }}
      await ask 1 alarm disarm
      await ask 1 put /app/more value

  - name: A member with other data is replaced, and the alarm CORRUPT ends
    prepare: |
      {{ tools }}
      variable 1 ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME=1s
      on etcd-1 systemctl restart {{ unit }}
      ask 1 put /odd AAAAneedleAAAA
      ask 2 get /odd
      halt 2
      on etcd-2 sh -c 'for at in $(grep -abo AAAAneedleAAAA $0 | cut -d: -f1); do printf B | dd of=$0 bs=1 seek=$at conv=notrunc; done
        systemctl start {{ unit }}' {{ data }}/member/snap/db
      first=$(ask 1 endpoint status | cut -d, -f2 | xargs)
      is_alarmed() { ask 2 move-leader $first || ask 3 move-leader $first; ask 1 alarm list | grep CORRUPT; }
      await is_alarmed
      variable 1
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    says: [differs from that of the others, disarm the alarm CORRUPT]
    foreign: true
    proves: |
      {{ is_repaired }}
      [[ $(ask 2 get --print-value-only --consistency s /odd) == AAAAneedleAAAA ]]
      on etcd-1 systemctl restart {{ unit }}

  - name: A run for an emptied member is killed, the member stays down through a boot, and the next run ends the repair
    prepare: |
      {{ tools }}
      halt 3
      empty 3
      crash 3
      setsid {{ shared }}/play {{ bed }} etcd-recover.yml --skip-tags etcd_pause >{{ bed_dir }}/cut.log 2>&1 & playing=$!
      patience=120 await on etcd-3 test -e {{ fence }}
      kill_run $playing
      {{ testbed }} power-cut {{ bed }} etcd-3
      {{ testbed }} power-on {{ bed }} etcd-3
      if on etcd-3 systemctl start {{ unit }}; then exit 1; fi
      [[ $(on etcd-3 systemctl show --value --property=AssertResult {{ unit }}) == no ]]
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ quick }}"
    says: [join as a new member]
    unaudited: "{{ by_names }}"
    proves: "{{ is_audited }}"

without_quorum:
  - name: Data that belongs to root is given back to the user of the unit
    prepare: |
      {{ tools }}
      for n in 1 2 3; do halt $n; done
      all chown -R root: {{ data }}
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ quick }}"
    omits: [root password Etcd.Root]
    unaudited: "{{ by_names }}"
    proves: "{{ is_audited }}"

  - name: Two members that have lost their data create an empty cluster, which does not replace the third
    prepare: |
      {{ tools }}
      ask 1 get /app/old
      for n in 1 2 3; do halt $n; done
      for n in 2 3; do empty $n; launch $n; done
      await ask 2 endpoint health
    playbook: etcd-recover.yml
    fails: true
    recap: 0
    refuses: [split_cluster]
    says: ["run on {{ addresses[1] }}, {{ addresses[2] }}", "etcd_recover_from={{ addresses[0] }}"]
    proves: |
      steps=$(printed | sed -n 's/.*{{ addresses[2] }}: \(mkdir .*\.old\.[0-9TZ]*\); and then.*/\1/p' | head -1)
      for n in 2 3; do on etcd-$n sh -ec "${steps:?}"; done

  - name: The cluster continues with the data of that member
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ from_first }}"
    says: [force-new-cluster]
    unaudited: "{{ by_names }}"
    proves: "{{ is_audited }}"

  - name: A member that was restored alone does not replace the data of the others
    prepare: |
      {{ tools }}
      ask 1 snapshot save {{ bed_dir }}/alone.db
      for n in 1 2 3; do halt $n; done
      on etcd-1 sh -c 'cat >/root/alone.db' <{{ bed_dir }}/alone.db
      on etcd-1 sh -ec 'owner=$(stat -c %U: $0/member); rm -r $0; /proc/self/fd/3 snapshot restore /root/alone.db --data-dir $0; chown -R $owner $0' \
        {{ data }} 3<"$("{{ root }}/testbed/etcd/build" 3.5)/etcdutl"
      launch 1
      await ask 1 endpoint health
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    refuses: [split_cluster]
    recap: 0
    says: [that does not serve, "if it does not, on {{ addresses[0] }}"]
    proves: |
      steps=$(printed | sed -n 's/.*if it does not, [^(]*(\(mkdir .*\)), then move it: \(mv [^;]*\); then run .*if it does,.*/\1; \2/p' | head -1)
      on etcd-1 sh -ec "${steps:?}"

  - name: After the printed steps, it joins them again
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: "{{ quick }}"
    says: [join as a new member]
    unaudited: "{{ by_names }}"
    proves: "{{ is_audited }}"

  - name: A restore by hand is not started beside newer data
    prepare: |
      {{ tools }}
      for n in 1 2 3; do halt $n; done
      for n in 1 2 3; do
        on etcd-$n sh -c 'cat >/root/alone.db' <{{ bed_dir }}/alone.db
        on etcd-$n sh -ec 'mv $0 $0.newer; /proc/self/fd/3 snapshot restore /root/alone.db --data-dir $0' \
          {{ data }} 3<"$("{{ root }}/testbed/etcd/build" 3.5)/etcdutl"
      done
    playbook: etcd-recover.yml
    fails: true
    recap: 0
    refuses: [data_displaced]
    says: ["mv -T {{ data }}.newer/member {{ data }}/member"]
    proves: |
      {{ tools }}
      for n in 1 2 3; do on etcd-$n sh -ec 'rm -r $0; mv $0.newer $0' {{ data }}; launch $n; done
      await ask 1 endpoint health

  - name: While all crash, their data is salvaged
    prepare: |
      {{ tools }}
      ask 1 snapshot save {{ bed_dir }}/good.db
      cp {{ bed_dir }}/etcd.ledger {{ pki }}/ledger
      ask 1 put /app/later salvaged
      for n in 1 2 3; do halt $n; done
      for n in 1 2 3; do damage $n; crash $n; done
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: [-e, "etcd_snapshot={{ bed_dir }}/good.db", -e, etcd_force=salvage, --skip-tags, etcd_pause]
    says: [is damaged, complete through revision]
    omits: [takeover]
    unaudited: "{{ by_names }}"
    proves: |
      {{ is_audited }}
      [[ $(ask 1 get --print-value-only /app/later) == salvaged ]]

  - name: An older copy of restored data serves, and the newer one is named
    prepare: |
      {{ tools }}
      for n in 1 2 3; do halt $n; done
      for n in 1 2 3; do on etcd-$n cp -a {{ data }} /root/older; launch $n; done
      await ask 1 put /app/newer aside
      for n in 1 2 3; do halt $n; done
      damage 1 && damage 2
      for n in 1 2 3; do on etcd-$n sh -ec 'mv $0 $0.newer; mv /root/older $0' {{ data }}; done
      for n in 1 2 3; do launch $n; done
      for n in 1 2 3; do await ask $n endpoint health; done
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    recap: 0
    refuses: [data_displaced]
    says:
      - "on {{ addresses[0] }} has"
      - "on {{ addresses[2] }} has"
      - with writes of /app/newer
      - "mv -T {{ data }}.newer/member {{ data }}/member"
    proves: |
      {{ tools }}
      all rm -r {{ data }}.newer

  - name: A snapshot is restored under their own units
    prepare: |
      {{ tools }}
      cp {{ pki }}/ledger {{ bed_dir }}/etcd.ledger
      for n in 1 2 3; do halt $n; done
      for n in 1 2 3; do damage $n; crash $n; done
    playbook: etcd-restore.yml
    inventory: "{{ names }}"
    alone: true
    args: [-e, "etcd_snapshot={{ bed_dir }}/good.db", --skip-tags, etcd_pause]
    unaudited: "{{ by_names }}"
    proves: |
      {{ is_audited }}
      prints_nothing ask 1 get /app/later

certificates:
  - name: Expired certificates are named, with their names and their issuer
    prepare: |
      {{ tools }}
      file=$(sed -n 's/^ *etcd_cert_file: //p' {{ bed_dir }}/inventory.yml)
      on etcd-1 cat $file >{{ pki }}/valid.crt
      on etcd-1 cat "$(sed -n 's/^ *etcd_key_file: //p' {{ bed_dir }}/inventory.yml)" >{{ pki }}/valid.key
      openssl req -new -key {{ pki }}/valid.key -subj /CN=etcd -addext subjectAltName=IP:{{ addresses[:3] | join(',IP:') }} |
        openssl x509 -req -copy_extensions copy -CA {{ pki }}/ca.crt -CAkey {{ pki }}/ca.key -days 0 -out {{ pki }}/expired.crt
      for n in 1 2 3; do on etcd-$n sh -c 'cat >$0' $file <{{ pki }}/expired.crt; done
      halt 3
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    fails: true
    recap: 0
    says: [have expired, "names {{ addresses[0] }},", issuer CN=etcd-ca]
    omits: [takeover]
    proves: |
      file=$(sed -n 's/^ *etcd_cert_file: //p' {{ bed_dir }}/inventory.yml)
      printed | grep -F "$file on"
      for n in 1 2 3; do on etcd-$n sh -c 'cat >$0' $file <{{ pki }}/valid.crt; done

  - name: With new ones, it starts
    playbook: etcd-recover.yml
    args: "{{ quick }}"
    foreign: true
    proves: "{{ is_repaired }}"

ending:
  - name: A cluster that serves is restored
    prepare: |
      {{ tools }}
      ask 1 snapshot save {{ bed_dir }}/newer.db
      ask 1 put /app/later kept
      cp {{ bed_dir }}/etcd.ledger {{ pki }}/newer
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ bed_dir }}/newer.db", --skip-tags, etcd_pause]
    foreign: true
    proves: |
      {{ is_repaired }}
      prints_nothing ask 1 get /app/later

  - name: Its previous data is put back
    prepare: cp {{ pki }}/newer {{ bed_dir }}/etcd.ledger
    playbook: etcd-restore.yml
    inventory: "{{ names }}"
    alone: true
    args: [-t, etcd_rollback, --skip-tags, etcd_pause]
    unaudited: "{{ by_names }}"
    proves: |
      {{ is_audited }}
      [[ $(ask 1 get --print-value-only /app/later) == kept ]]

  - name: A host that is off stands for its member
    prepare: "{{ testbed }} power-cut {{ bed }} etcd-3"
    restore: "{{ testbed }} power-on {{ bed }} etcd-3"
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    args: [--timeout, '3']
    fails: true
    says: ["{{ addresses[2] }} stands for member", "{{ addresses[2] }} cannot be reached over SSH"]
    proves: |
      {{ tools }}
      await ask 3 endpoint health

  - name: A further run changes nothing
    playbook: etcd-recover.yml
    inventory: "{{ names }}"
    alone: true
    recap: 0
    says: [no problems found in etcd]
    unaudited: "{{ by_names }}"
    proves: "{{ is_audited }}"

  - name: Its autopilot only observes, although a member is damaged
    playbook: etcd-monitor.yml
    args: [-t, etcd_autopilot]
    unaudited: a member is down
    proves: |
      . {{ root }}/molecule/autopilot/helpers.sh
      {{ tools }}
      halt 2; damage 2; crash 2
      idle; minute
      on etcd-2 test ! -e {{ fence }}
      {{ shared }}/play {{ bed }} etcd-status.yml
      no_files all /var/lib/etcd-autopilot -name tasks.lock -mmin -30
      halt 2
      on etcd-2 systemctl reset-failed {{ unit }} || :

  - name: If it may repair, it replaces that member, but not while a person has stopped it
    set: {etcd_autopilot: true}
    playbook: etcd-monitor.yml
    args: [-t, etcd_autopilot]
    foreign: true
    proves: |
      . {{ root }}/molecule/autopilot/helpers.sh
      {{ tools }}
      theirs >{{ pki }}/theirs
      idle; minute
      on etcd-2 sh -c '! pgrep -x etcd'
      crash 2
      replaces() { minute; on etcd-2 journalctl --unit etcd-autopilot | grep 'replaced its member'; }
      await replaces
      repaired
