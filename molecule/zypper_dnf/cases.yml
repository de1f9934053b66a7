---
# The last host has zypper, and the others have dnf.
patch: [-t, etcd_reboot, -e, etcd_maintain_tasks=molecule/shared/patch.yml]
functions: |
  offer() { all sh -c "$(<{{ root }}/molecule/zypper_dnf/offer)" offer "$@"; }
  has() { [[ $(all rpm --query --queryformat '%{VERSION}-%{RELEASE}\n' $1 | sort -u) == "$2" ]]; }
  locks() { all sh -c 'dnf --quiet versionlock list || zypper --quiet locks' 2>/dev/null; }
  script() { all sh -c 'echo "$1" >/root/patch' script "$1"; }
versionlock: /usr/lib/python3/dist-packages/dnf-plugins/versionlock.py

steps:
  - name: Packages that are too old are not installed
    prepare: |
      on etcd-1 rm /usr/bin/zypper
      on etcd-2 rm /usr/bin/zypper
      on etcd-3 rm /usr/bin/dnf
      {{ functions }} offer 3.3.11 1
    fails: true
    leaves: []
    says: ["nothing was installed: the packages have etcd 3.3.11"]
    proves: all test ! -e /usr/bin/etcd

  - name: An unknown package
    args: [-e, '{"etcd_packages": ["no-such-etcd"]}']
    fails: true
    leaves: []
    says: ["dnf reports: Error: Unable to find a match", "zypper reports: No provider of", set etcd_packages to packages that]

  - name: Check mode predicts that, with the lines for the inventory
    args: [--check, -e, '{"etcd_packages": ["no-such-etcd"]}']
    fails: true
    says: [extras of PGDG, "etcd_install_method:"]

  - name: The default names stand for those of each distribution
    prepare: "{{ functions }} offer 3.5.16 1"
    proves: on etcd-3 rpm --query etcd etcdctl etcdutl

  - name: A package is found with its version, as each package manager writes that
    playbook: ansible
    set: {versioned: !unsafe "{{ 'etcd=3.5.16' if etcd_seq == 3 else 'etcd-3.5.*' }}"}
    args: [etcd, -m, quorum.etcd.etcd_release, -a, !unsafe "packages={{ versioned }}"]
    says: [SUCCESS]
    omits: [CHANGED]
    unaudited: nothing has changed

  - name: No host is patched if one cannot lock packages
    prepare: on etcd-2 mv {{ versionlock }} /root
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    fails: true
    leaves: []
    says: [python3-dnf-plugin-versionlock]
    restore: on etcd-2 mv /root/versionlock.py {{ versionlock }}
    proves: all test ! -e /var/log/patches

  - name: All packages but those of etcd are upgraded, and the locks are those of the user again
    prepare: |
      {{ functions }} all sh -c 'rpm --install /srv/rpms/*/other-*; touch /run/old'
      offer 3.5.16 2
      on etcd-1 dnf versionlock add etcd
      on etcd-2 dnf versionlock exclude --raw 'etcd-0:3.7.0-1.*'
      on etcd-3 zypper addlock --comment 'as old as etcd' etcdctl
      locks >{{ bed_dir }}/locks
      script 'dnf --assumeyes upgrade || zypper --non-interactive update'
    playbook: etcd-maintain.yml
    args: "{{ patch }}"
    writer: [etcd-1]
    omits: [was stopped or restarted]
    proves: |
      {{ functions }} has other 3.5.16-2; has etcd 3.5.16-1
      all test ! -e /run/old
      locks | diff {{ bed_dir }}/locks -

  - name: Tasks that fail leave no lock
    prepare: "{{ functions }} script false"
    playbook: etcd-maintain.yml
    args: "{{ patch + ['-l', addresses[1]] }}"
    fails: true
    proves: "{{ functions }} locks | diff {{ bed_dir }}/locks -"

  - name: A member that still serves needs its removed package again
    prepare: on etcd-2 rpm --erase etcd
    fails: true
    leaves: []
    refuses: [binary_not_found]
    says: [install etcd 3.5.16 there again]
    restore: on etcd-2 dnf --assumeyes install etcd-3.5.16

  - name: One that is down does not get another series
    prepare: |
      {{ functions }} offer 3.6.0 1
      on etcd-3 sh -ec 'systemctl stop etcd; rpm --erase etcd'
    fails: true
    says: ["nothing was installed: the packages have etcd 3.6.0, and the cluster has 3.5"]
    proves: on etcd-3 test ! -e /usr/bin/etcd

  - name: Check mode predicts that
    args: [--check]
    fails: true
    says: ["nothing was installed: the packages have etcd 3.6.0, and the cluster has 3.5"]

  - name: A pattern is not satisfied by the remaining packages, of which the user has locked one
    prepare: "{{ functions }} offer 3.5.16 3"
    args: &pattern [-e, '{"etcd_packages": ["etcd*"]}']
    fails: true
    says: [remove lock to allow, of etcdctl-3.5.16, remove it with zypper removelock]

  - name: It gets its own series
    prepare: on etcd-3 zypper removelock etcdctl
    args: *pattern

  - name: The pattern is satisfied now
    playbook: ansible
    args: [etcd, -m, quorum.etcd.etcd_release, -a, packages=etcd*]
    says: [SUCCESS]
    omits: [CHANGED]
    unaudited: nothing has changed

  - name: The default names bring a removed package back, too
    prepare: on etcd-3 sh -ec 'systemctl stop etcd; rpm --erase etcd'
    proves: on etcd-3 rpm --query etcd

  # etcd reads its certificate for each connection, so the member stops serving at once.
  - name: No host reboots after an upgrade has closed /etc/etcd
    prepare: "{{ functions }} offer 3.5.16 4; on etcd-2 dnf --assumeyes upgrade etcd"
    playbook: etcd-maintain.yml
    args: [-t, etcd_reboot]
    fails: true
    says: [does not serve, etcd-status.yml]

  - name: The status names the cause
    playbook: etcd-status.yml
    says: [cannot enter /etc/etcd]
    unaudited: a member does not serve

  - name: A run opens it again
    set: {etcd_backup_schedule: '2199-01-01 00:00 UTC'}
    proves: on etcd-2 systemctl restart etcd

  - name: An upgrade gives it to the user etcd, whose settings no job trusts
    prepare: |
      {{ functions }} offer 3.5.16 5 etcd; on etcd-2 dnf --assumeyes upgrade etcd
      on etcd-2 sh -ec 'systemctl start etcd-backup; chown etcd /etc/etcd/backup.json; ! systemctl start etcd-backup'
    proves: on etcd-2 sh -ec 'test "$(stat -c %U /etc/etcd)" = root; systemctl start etcd-backup'

  - name: No restart uses the next series, although the member cannot report its own
    prepare: |
      {{ functions }} for host in etcd-{1,2,3}; do fake_etcd $host 3.6.1; done
      offer 3.6.1 1 root /usr/local/bin/etcd-fake; on etcd-2 dnf --assumeyes upgrade etcd
    args: [-e, etcd_quota_backend_bytes=3GiB]
    fails: true
    leaves: []
    refuses: [release_changed]
    says: ["3.5.16, but 3.6.1"]

  - name: No restart uses another series that an upgrade has put under the member
    prepare: |
      {{ functions }} for host in etcd-{1,2,3}; do fake_etcd $host 3.7.1; done
      offer 3.7.1 1 root /usr/local/bin/etcd-fake; on etcd-2 dnf --assumeyes upgrade etcd
    args: [-e, etcd_quota_backend_bytes=3GiB]
    fails: true
    leaves: []
    refuses: [release_changed]
    says: ["3.5.16, but 3.7.1"]
