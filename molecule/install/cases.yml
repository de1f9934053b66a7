---
# `host` is the index of the only host in the inventory.
cases:
  - name: An unknown package
    host: 0
    # Debian 12 has Python.
    prepare: |
      for host in etcd-1 etcd-2; do
        on $host sh -c '! command -v python3 || apt-get -qq purge --yes "python3*" "libpython3*" >/dev/null'
        on $host sh -c '! command -v etcd && ! command -v python3'
      done
    args: [-e, '{"etcd_packages": ["no-such-etcd"]}']
    fails: true
    refuses: [io]
    leaves: []
    says: [Unable to locate package no-such-etcd, set etcd_packages to packages that]

  - name: Packages of another series than etcd_version are not installed
    host: 0
    args: [-e, etcd_version=3.99]
    fails: true
    refuses: [release_missing]
    leaves: []
    says: ["nothing was installed: the packages have etcd 3.5.", "and etcd_version asks for 3.99", set etcd_packages to packages of that version]

  - name: Packages of another patch release are refused before anything is started
    host: 0
    args: [-e, etcd_version=3.5.4]
    fails: true
    refuses: [release_missing]
    leaves: [etcd-1 (packages|user|unit|link|directory /etc/etcd|directory /var/lib/etcd)]
    says: ["and etcd_version asks for 3.5.4", set etcd_packages to packages of that version]
    # The package's own server was not started.
    restore: on etcd-1 sh -c '! pgrep -x etcd'

  - name: Packages are installed, and the cluster is created
    host: 0
    args: []
    leaves: [etcd-1]
    alters: [etcd-1 unit loaded active enabled, etcd-1 file /etc/etcd/etcd.conf root:etcd 640]
    # The run before this one has left its mask.
    proves: on etcd-1 find /run/systemd/system -maxdepth 1 -name '*etcd.service*' | diff /dev/null -

  - name: A second run does not install packages again
    host: 0
    args: []
    leaves: []
    recap: 0

  - name: The module finds the installed packages
    host: 0
    playbook: &again molecule/install/again.yml
    args: [-e, etcd_install_method=package]
    leaves: []
    recap: 0

  - name: An archive of another version
    host: 1
    prepare: |
      mkdir {{ bed_dir }}/web {{ bed_dir }}/etcd-linux
      cd {{ bed_dir }}/etcd-linux
      printf '#!/bin/sh\necho etcd Version: 3.5.21\n' | tee etcd >etcdctl
      {{ pack }}
    args: &wrong [-e, etcd_install_method=archive, -e, "etcd_archive={{ archive }}", -e, etcd_version=3.6]
    fails: true
    refuses: [invalid_archive]
    leaves: []
    says: ["the archive has etcd 3.5.21, and etcd_version asks for 3.6"]

  - name: A damaged archive
    host: 1
    prepare: truncate --size=-6 {{ archive }}
    args: *wrong
    fails: true
    refuses: [invalid_archive]
    leaves: []
    says: [the archive is damaged]

  - name: An archive for another architecture
    host: 1
    # The header of an executable, which gets the number of RISC-V.
    prepare: |
      cd {{ bed_dir }}/etcd-linux
      head --bytes=64 /bin/true >etcd
      printf '\363' | dd of=etcd bs=1 seek=18 conv=notrunc status=none
      cp etcd etcdctl
      {{ pack }}
    args: *wrong
    fails: true
    refuses: [invalid_archive]
    leaves: []
    says: ["the archive has etcd for riscv64, and this host is"]
    restore: on etcd-2 sh -c '! ls -d /opt/etcd && ! ls /var/cache/.quorum-release-*'

  - name: An archive without checksums is not fetched
    host: 1
    prepare: |
      builds=${QUORUM_ETCD_CACHE:-/var/cache/quorum.etcd}/etcd
      {{ root }}/testbed/etcd/build 3.6
      tar --create --gzip --file {{ archive }} --transform 's,^3.6,etcd-v3.6-linux,' --directory $builds --dereference 3.6
      cd {{ bed_dir }}/web
      setsid {{ ansible_playbook_python }} -m http.server --bind {{ server }} 8000 </dev/null >../web.log 2>&1 &
      echo $! >../web.pid
      await bash -c ': </dev/tcp/{{ server }}/8000'
    args: &archive [-e, etcd_install_method=archive, -e, "etcd_archive=http://{{ server }}:8000/etcd-v3.6-linux.tar.gz", -e, etcd_version=3.6]
    settings: {no_proxy: "{{ server }}"}
    fails: true
    leaves: []
    says: [its server answers 404 for SHA256SUMS, "append #sha256=DIGEST"]
    restore: if grep 'GET /etcd-v3.6-linux.tar.gz' {{ bed_dir }}/web.log; then exit 1; fi

  - name: An archive with another digest than the one in its URL is not installed
    host: 1
    args: [-e, etcd_install_method=archive, -e, '{"etcd_archive": "http://{{ server }}:8000/etcd-v3.6-linux.tar.gz#sha256={{ "0" * 64 }}"}']
    settings: {no_proxy: "{{ server }}"}
    fails: true
    leaves: []
    says: [did not match]

  - name: A release archive is fetched and installed, and the cluster is created
    host: 1
    prepare: cd {{ bed_dir }}/web; sha256sum *.tar.gz >SHA256SUMS
    args: *archive
    settings: {no_proxy: "{{ server }}"}
    leaves: [etcd-2]
    alters:
      - etcd-2 unit loaded active enabled
      - etcd-2 file /etc/etcd/etcd.conf root:etcd 640
      - etcd-2 user etcd
      - etcd-2 link /opt/etcd/current 3.6.
      - etcd-2 link /usr/local/bin/etcd /opt/etcd/current/etcd
    restore: |
      kill "$(cat {{ bed_dir }}/web.pid)"
      on etcd-2 sh -c '! ls /var/cache/.quorum-release-*'

  - name: A second run neither fetches nor unpacks the archive again
    host: 1
    args: *archive
    leaves: []
    recap: 0

  - name: The module finds the installed release
    host: 1
    playbook: *again
    args: [-e, etcd_install_method=archive]
    leaves: []
    recap: 0
