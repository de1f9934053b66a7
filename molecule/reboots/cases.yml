---
reboot: [-t, etcd_reboot]
patch: [-t, etcd_reboot, -e, etcd_maintain_tasks=molecule/shared/patch.yml]
afterwards: [-e, etcd_maintain_tasks_after=molecule/shared/patch.yml]
# The repository has only the package in /srv/new/same.
offer: |
  cd /srv/new; dpkg-deb -Znone --build same same.deb
  { cat same/DEBIAN/control; printf 'Filename: ./same.deb\nSize: %s\nSHA256: %.64s\n' $(wc -c <same.deb) "$(sha256sum same.deb)"; } >Packages
  apt-get update
functions: |
  # A boot empties /run.
  begin() { all sh -c 'touch /run/old; : >/var/log/patches; rm -f /root/patch'; lead etcd-1 etcd-{1..3}; }
  rebooted() { [[ $(all sh -c '[ -e /run/old ] || hostname' | xargs) == "$*" ]]; }
  patched() { [[ $(all sh -c 'wc -l </var/log/patches' | xargs) == "$*" ]]; }
  script() { on "$1" sh -c 'cat >/root/patch' <<<"$2"; }
  # The user holds etcd-client on the first host.
  released() {
    [[ $(all apt-mark showhold) == etcd-client ]]
    no_files all '/etc/needrestart /etc/apt' -name 'zz-quorum-etcd.conf' -o -name '*quorum-etcd-reboot'
    prints_nothing etcdctl etcd-1 get /quorum.etcd/turn
  }
  # Starts a run with these options, whose tasks do not end on this host.
  hang_in_turn() {
    script $1 'touch /run/patching; while [ -e /root/patch ]; do sleep 1; done; rm /run/patching'
    setsid {{ shared }}/play {{ bed }} etcd-maintain.yml {{ patch | join(' ') }} "${@:2}" &
    patience=180 await on $1 test -e /run/patching
  }
  kill_in_turn() { hang_in_turn $1 -l $2; kill_run $!; on $1 rm /root/patch; }
  replace_libc='library=$(ls /usr/lib/*/libc.so.6); cp $library $library.new; mv $library.new $library'
  finished() { released; all test ! -e /var/lib/quorum-etcd-reboot.json; }

steps:
  - name: A cluster in two zones, whose repository has a newer package of etcd and of something else
    set: {etcd_zone: !unsafe "{{ 'west' if etcd_seq == 3 else 'east' }}"}
    says: ["loses its quorum if zone east fails, which has 2 of its 3 voters"]
    omits: [zone west]
    proves: |
      on etcd-1 apt-mark hold etcd-client
      all sh -ec 'mkdir -p /srv/new/build/DEBIAN; cd /srv/new
        build() {
          printf "Package: $1\nVersion: $2\nArchitecture: all\nMaintainer: test\nDescription: test\n" >build/DEBIAN/control
          dpkg-deb --build build $1-$2.deb
          { cat build/DEBIAN/control; printf "Filename: ./$1-$2.deb\nSize: %s\nSHA256: %.64s\n\n" $(wc -c <$1-$2.deb) "$(sha256sum $1-$2.deb)"; } >>Packages
        }
        build other 1; build other 2; build etcd-server 99; dpkg --install other-1.deb
        rm -rf /etc/apt/sources.list*; echo "deb [trusted=yes] file:/srv/new ./" >/etc/apt/sources.list; apt-get update'

  - name: Between runs, unattended-upgrades and needrestart leave etcd alone, and nothing else
    prepare: |
      {{ functions }} pid() { on etcd-2 systemctl show --property MainPID --value "$1"; }
      on etcd-2 systemd-run --unit bystander --collect sleep infinity
      member=$(pid etcd) bystander=$(pid bystander)
      on etcd-2 sh -c "$replace_libc"
      on etcd-2 sh -c 'printf "Package: etcd-server\nPin: version *\nPin-Priority: 1001\n" >/etc/apt/preferences.d/mine'
      on etcd-2 unattended-upgrade --verbose
      on etcd-2 sh -c 'dpkg-query --show other etcd-server | xargs | grep -x "etcd-server 3.* other 2"; dpkg --install /srv/new/other-1.deb'
      # apt does not notice a change of dpkg's status that keeps its size and its second.
      on etcd-2 rm -f /var/cache/apt/pkgcache.bin
      restarted=$(pid bystander)
      [[ $(pid etcd) == "$member" && $restarted != "$bystander" ]]
      on etcd-2 needrestart -b -r l | grep -x 'NEEDRESTART-SVC: etcd.service'
    leaves: []
    recap: 0

  - name: Without etcd_hold_packages, apt would upgrade it
    set: {etcd_hold_packages: false}
    predicted: true
    leaves: []
    proves: |
      all sh -c 'apt-get --simulate dist-upgrade | grep "^Inst etcd-server"'
      no_files all '/etc/apt /etc/needrestart' -name '*quorum*'

  - name: Check mode shows the order
    prepare: "{{ functions }} begin"
    playbook: etcd-maintain.yml
    args: "{{ patch + ['--check'] }}"
    says: ["{{ addresses[0] }} run the tasks, and reboot in wave 3"]
    leaves: []
    recap: 3
    unaudited: nothing has changed

  - name: Without the tag, a run says that it has not patched
    playbook: etcd-maintain.yml
    args: "{{ patch[2:] }}"
    says: [no host was patched or rebooted]
    recap: 0
    unaudited: nothing has changed

  - name: A missing file of tasks is refused
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-e', 'etcd_maintain_tasks=none.yml'] }}"
    fails: true
    leaves: []
    says: [correct etcd_maintain_tasks]

  - name: So are tasks that would go wrong in a turn
    prepare: |
      echo '[{block: [{ansible.builtin.atp: {upgrade: dist}}]}]' >{{ bed_dir }}/tasks-1.yml
      echo '[{meta: end_host}]' >{{ bed_dir }}/tasks-2.yml
      echo '[{raw: "false", tags: never}]' >{{ bed_dir }}/tasks-3.yml
    set: {etcd_maintain_tasks: !unsafe "tasks-{{ etcd_seq }}.yml"}
    playbook: etcd-maintain.yml
    args: "{{ reboot }}"
    fails: true
    leaves: []
    says: [ansible.builtin.atp, use when on a block, add --skip-tags never]
    omits: [cannot be inspected]
    restore: rm {{ bed_dir }}/group_vars/etcd/etcd_maintain_tasks.yml

  - name: The handlers of a role run in the turn of each host, which has facts of its own
    prepare: |
      mkdir -p {{ bed_dir }}/role/{tasks,handlers}
      echo '[{raw: "true", notify: Patch the host}]' >{{ bed_dir }}/role/tasks/main.yml
      cp {{ shared }}/patch.yml {{ bed_dir }}/role/handlers/main.yml
      echo '[{include_role: {name: {{ bed_dir }}/role}},
        {assert: {that: ansible_facts.own is undefined}}, {set_fact: {own: 1, cacheable: true}}]' >{{ bed_dir }}/tasks.yml
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-e', 'etcd_maintain_tasks=tasks.yml', '-e', 'etcd_reboot_when=never'] }}"
    says: [has not rebooted]
    proves: "{{ functions }} rebooted; patched 1 1 1; finished"
    unaudited: no member has changed

  - name: So is a last member that would not start at boot
    prepare: on etcd-1 systemctl disable etcd
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    fails: true
    leaves: []
    says: [systemctl enable etcd.service]
    restore: on etcd-1 systemctl enable etcd

  - name: The status names reboots that others have arranged
    prepare: |
      all sh -c 'echo "Unattended-Upgrade::Automatic-Reboot \"yes\";" >/etc/apt/apt.conf.d/99reboot'
      on etcd-3 sh -c 'echo "Unattended-Upgrade::Automatic-Reboot-Time \"02:00\";" >>/etc/apt/apt.conf.d/99reboot'
      on etcd-3 sh -ec 'systemctl unmask systemd-logind; systemctl start systemd-logind; shutdown -r +600'
    playbook: etcd-status.yml
    says: ["may reboot {{ addresses[0] }}, {{ addresses[1] }} at once", "{{ addresses[2] }} is going to shut down at 20"]
    restore: all rm /etc/apt/apt.conf.d/99reboot
    unaudited: the status has these notes

  - name: No host reboots while the shutdown of another is scheduled
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-l', addresses[0]] }}"
    fails: true
    leaves: []
    refuses: [reboot_unsafe]
    says: [shutdown -c]
    restore: on etcd-3 shutdown -c

  - name: A reboot that systemd refuses ends the turn
    prepare: on etcd-3 systemctl mask --runtime reboot.target
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-l', addresses[2]] }}"
    fails: true
    says: ["{{ addresses[2] }} has not rebooted (systemctl reboot failed", systemd-inhibit --list]
    restore: on etcd-3 sh -ec 'systemctl unmask --runtime reboot.target; systemctl mask --now systemd-logind'
    proves: "{{ functions }} rebooted; finished; await own etcd-3 endpoint health"

  - name: All packages but those of etcd are upgraded, and all hosts reboot
    prepare: |
      {{ functions }} begin
      for host in etcd-{1..3}; do
        script $host "$replace_libc"'
          systemctl is-active bystander || systemd-run --unit bystander --collect sleep infinity
          cp /usr/bin/sleep /usr/bin/sleep.new; mv /usr/bin/sleep.new /usr/bin/sleep
          before=$(systemctl show --property MainPID etcd bystander)
          apt-get --yes dist-upgrade
          test "$(systemctl show --property MainPID etcd bystander)" = "$before"'
      done
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    writer: [etcd-1]
    proves: |
      {{ functions }} rebooted etcd-{1..3}; patched 1 1 1; finished
      all sh -c 'dpkg-query --show other etcd-server | xargs | grep -x "etcd-server 3.* other 2"'

  - name: Only the hosts that need it reboot
    prepare: |
      {{ functions }} begin
      script etcd-1 "$replace_libc"
      script etcd-3 'touch /boot/vmlinuz-new'
    playbook: etcd-maintain.yml
    args: "{{ patch + ['-e', 'etcd_reboot_when=needed'] }}"
    says: ["has rebooted, because /boot/vmlinuz-new was installed", libc.so.6 was replaced]
    # These hosts have the uptime of the machine.
    restore: on etcd-3 rm /boot/vmlinuz-new
    proves: "{{ functions }} rebooted etcd-1 etcd-3; patched 1 1 1; finished"

  - name: So does one with a replaced script
    prepare: |
      {{ functions }} begin
      on etcd-2 sh -c 'echo sleep >/usr/local/bin/sleeper.pl; systemd-run --unit sleeper perl /usr/local/bin/sleeper.pl'
      await on etcd-2 sh -c 'touch /usr/local/bin/sleeper.pl; needrestart -b -r l | grep sleeper.service'
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-e', 'etcd_reboot_when=needed'] }}"
    says: ["has rebooted, because needrestart lists sleeper.service"]
    proves: "{{ functions }} rebooted etcd-2; finished"

  - name: Then none does
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-e', 'etcd_reboot_when=needed'] }}"
    says: [no host has anything to do]
    leaves: []
    recap: 0
    unaudited: nothing has changed

  - name: Tasks that fail after the reboot end the run, and its turn
    prepare: "{{ functions }} begin; script etcd-2 'test -e /run/old'"
    playbook: etcd-maintain.yml
    args: "{{ patch + afterwards }}"
    fails: true
    says: ["{{ addresses[1] }} failed or left the play", has not failed]
    proves: "{{ functions }} rebooted etcd-2; patched 0 2 0; released"

  - name: The next run repeats only those
    prepare: on etcd-2 rm /root/patch
    playbook: etcd-maintain.yml
    args: "{{ patch + afterwards + ['-l', addresses[1]] }}"
    says: [has rebooted in an earlier run]
    proves: "{{ functions }} rebooted etcd-2; patched 0 3 0; finished"

  - name: Those tasks fail on a host that needs no reboot
    prepare: "{{ functions }} begin; script etcd-3 false"
    playbook: etcd-maintain.yml
    args: "{{ reboot + afterwards + ['-e', 'etcd_reboot_when=never', '-l', addresses[2]] }}"
    fails: true
    proves: "{{ functions }} patched 0 0 1; released"

  - name: The next run begins with that host
    prepare: "{{ functions }} on etcd-3 rm /root/patch; script etcd-2 false"
    playbook: etcd-maintain.yml
    args: "{{ reboot + afterwards + ['-e', 'etcd_reboot_when=never'] }}"
    fails: true
    proves: "{{ functions }} patched 0 1 2; released"

  - name: Tasks that fail end the run
    prepare: "{{ functions }} begin; script etcd-3 false"
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    fails: true
    proves: "{{ functions }} rebooted etcd-2; patched 0 1 1; released"

  - name: So do tasks that replace etcd
    prepare: |
      {{ functions }} fake_etcd etcd-3 3.9.0
      script etcd-3 'mv /usr/bin/etcd /usr/bin/etcd-3.old; cp /usr/local/bin/etcd-fake /usr/bin/etcd'
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    fails: true
    says: ["this run skips {{ addresses[1] }}", the installed release is now 3.9.0]
    restore: on etcd-3 mv /usr/bin/etcd-3.old /usr/bin/etcd
    proves: "{{ functions }} rebooted etcd-2; patched 0 1 2; released"

  - name: No run takes over from one that may go on, and a killed one keeps the turn from other hosts
    prepare: |
      {{ functions }} hang_in_turn etcd-3
      refused() { [[ $("${@:2}" {{ shared }}/play {{ bed }} etcd-maintain.yml -t etcd_reboot 2>&1 | tr -s ' \n' ' ') == *"$1"* ]]; }
      refused 'another run on this controller is working on' || { kill_run $!; false; }
      kill_run $!
      # As from another controller.
      refused '-e etcd_force=resume' unshare --pid --fork --mount-proc
      refused '-e etcd_force=resume,restart' unshare --pid --fork --mount-proc sh -c '"$@" -e etcd_force=restart' forced
      on etcd-3 rm /root/patch
    playbook: etcd-maintain.yml
    args: "{{ patch + ['-l', addresses[0], '-e', 'etcd_timeout=10'] }}"
    fails: true
    says: ["has been doing the reboot of {{ addresses[2] }}", within 900 s]
    proves: |
      {{ functions }} rebooted etcd-2; patched 0 1 3
      # Whether needrestart, which reads its settings as Perl, would pause in so many hours.
      pauses() {
        on etcd-3 perl -e 'BEGIN { *CORE::GLOBAL::time = sub () { CORE::time + 3600 * $ARGV[0] } }
          do "/etc/needrestart/conf.d/zz-quorum-etcd.conf"; print $nrconf{override_rc} ? "yes" : "no"' $1
      }
      [[ $(pauses 23) == yes && $(pauses 25) == no ]]

  - name: The next one takes it over, and stops at a host that does not return
    prepare: |
      on etcd-3 sh -c 'printf "#!/bin/sh\n[ \$1 != reboot ] || set poweroff\nexec /usr/bin/systemctl \"\$@\"\n" >/usr/local/bin/systemctl'
      on etcd-3 chmod +x /usr/local/bin/systemctl
    playbook: etcd-maintain.yml
    args: "{{ patch + ['-e', 'etcd_reboot_timeout=20'] }}"
    fails: true
    says: ["{{ addresses[2] }} has not returned within 20 s"]

  - name: No host reboots while it is down
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    fails: true
    refuses: [restart_voter_down]
    proves: on etcd-1 test -e /run/old

  - name: Once it is back, check mode predicts that it does not reboot again
    prepare: |
      {{ testbed }} power-on {{ bed }} etcd-3
      on etcd-3 rm /usr/local/bin/systemctl
      await own etcd-3 endpoint health
      on etcd-2 touch /run/old
      on etcd-3 touch /run/old
    playbook: etcd-maintain.yml
    args: "{{ patch + ['--check'] }}"
    says: ["{{ addresses[2] }} has rebooted in an earlier run", "{{ addresses[0] }} would reboot"]
    leaves: []
    recap: 1
    unaudited: nothing has changed

  - name: The same command does the rest
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    says: ["{{ addresses[2] }} has rebooted in an earlier run"]
    proves: "{{ functions }} rebooted etcd-1; patched 1 1 4; finished"

  - name: To end the turn and the holds of a killed run is a change
    prepare: |
      {{ functions }} kill_in_turn etcd-2 {{ addresses[1] }}
      own etcd-1 snapshot save /root/in-turn.db
    playbook: etcd-maintain.yml
    args: "{{ reboot + ['-e', 'etcd_reboot_when=never'] }}"
    recap: 1
    proves: "{{ functions }} finished"
    unaudited: the next step would undo its writes

  - name: A snapshot of that time brings the turn back
    playbook: etcd-restore.yml
    args: [-e, "etcd_snapshot={{ addresses[0] }}:/root/in-turn.db", -e, etcd_force=in_use, --skip-tags, etcd_pause]
    proves: etcdctl etcd-1 get /quorum.etcd/turn | grep reboot
    unaudited: the key of the turn is there

  - name: That keeps no host waiting, and a member that is lost in its own turn is recovered
    prepare: |
      {{ functions }} kill_in_turn etcd-3 {{ addresses[2] }}
      on etcd-3 sh -c 'systemctl stop etcd; rm -r /data/etcd/member /var/lib/quorum-etcd-reboot.json /etc/apt/preferences.d/*-reboot'
      on etcd-3 find /etc/needrestart -name zz-quorum-etcd.conf -delete
    playbook: etcd-recover.yml
    args: [--skip-tags, etcd_pause]
    proves: "{{ functions }} finished"

  - name: The holds return
    set: {etcd_hold_packages: true}
    leaves: []

  - name: A member whose package was removed does not get another series
    prepare: |
      on etcd-3 sh -ec 'cd /srv/new; mkdir -p same/DEBIAN same/usr/bin; cp /usr/bin/etcd same/usr/bin; apt-get --yes remove etcd-server
        printf "Package: etcd-server\nVersion: 3.7.0\nArchitecture: all\nMaintainer: test\nDescription: test\n" >same/DEBIAN/control'
      on etcd-3 sh -ec {{ offer | quote }}
    fails: true
    says: ["nothing was installed: the packages have etcd 3.7.0, and the cluster has 3."]
    proves: on etcd-3 sh -c 'test ! -e /usr/bin/etcd && test -s /etc/apt/preferences.d/00-quorum-etcd'

  - name: Check mode predicts that
    args: [--check]
    fails: true
    says: ["nothing was installed: the packages have etcd 3.7.0, and the cluster has 3."]

  - name: Nor does it get an archive of another series
    prepare: |
      mkdir {{ bed_dir }}/etcd-linux
      printf '#!/bin/sh\necho etcd Version: 3.7.0\n' | tee {{ bed_dir }}/etcd-linux/etcd{,ctl,utl}
      tar --create --gzip --file {{ bed_dir }}/etcd.tar.gz --directory {{ bed_dir }} etcd-linux
    args: [-e, etcd_install_method=archive, -e, "etcd_archive={{ bed_dir }}/etcd.tar.gz"]
    fails: true
    says: ["nothing was installed: the archive has etcd 3.7.0, and the cluster has 3."]
    proves: on etcd-3 test ! -e /usr/local/bin/etcd

  - name: It gets another version of its own series, although its pin is there
    prepare: |
      on etcd-3 sh -ec 'cd /srv/new; sed -i "s/3.7.0/$(same/usr/bin/etcd --version | sed -n "s/^etcd Version: //p")-99/" same/DEBIAN/control'
      on etcd-3 sh -ec {{ offer | quote }}

  - name: A removal leaves none, and can remove the packages
    playbook: etcd-rm.yml
    args: [-e, etcd_rm_pkg=true]
    proves: no_files all '/etc/apt /etc/needrestart' -name '*quorum*'
    prepare: on etcd-1 apt-mark unhold etcd-client
    unaudited: there is no cluster
