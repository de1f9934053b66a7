# shellcheck shell=bash
# What the images contain.

: "${here:?}" "${cache:?}"

# Downloads and unpacks Debian, and configures it for a fast boot.
# An image is named after a hash of this function and the next, and is built
# again when they change.
build_base() {
  local flavour=$1 root=$2 suite packages
  packages=systemd,systemd-sysv,dbus,openssh-server,iproute2,sudo,procps,ca-certificates
  case $flavour in
    debian-12) suite=bookworm packages+=,python3 ;;
    debian-13) suite=trixie ;;
  esac
  debootstrap --variant=minbase --include="$packages" "$suite" "$root" "$(mirror)"
  if [[ $flavour == debian-13 ]] && compgen -G "$root/usr/bin/python*" >/dev/null; then
    die "something pulled Python into the image of $flavour, which must have none"
  fi

  chroot "$root" useradd --create-home --shell /bin/bash --password '*' admin
  echo 'admin ALL=(ALL:ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
  chmod 0440 "$root/etc/sudoers.d/admin"

  # No PAM session, no reverse look-up, no banner: each takes time for every one
  # of Ansible's many connections.  And high limits.
  cat >"$root/etc/ssh/sshd_config" <<'SSHD'
HostKey /etc/ssh/ssh_host_ed25519_key
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
UseDNS no
PrintMotd no
PrintLastLog no
MaxStartups 200:30:400
MaxSessions 200
AcceptEnv LANG LC_*
Subsystem sftp internal-sftp
SSHD
  if [[ $flavour == debian-13 ]]; then
    echo 'PerSourcePenalties no' >>"$root/etc/ssh/sshd_config"
  fi
  # The keys belong to a host, not to the image.
  rm -f "$root"/etc/ssh/ssh_host_*
  : >"$root/etc/resolv.conf"
  rm -rf "$root/etc/motd" "$root/etc/machine-id" "$root/var/cache/apt/archives"/*.deb

  # Units that these hosts never need, and that would delay the boot or fail:
  # logins on a console, name servers, the clock, package upkeep.
  local unit
  for unit in console-getty.service container-getty@.service getty@.service getty.target \
    systemd-networkd.service systemd-networkd.socket systemd-resolved.service \
    systemd-timesyncd.service systemd-logind.service systemd-udevd.service \
    systemd-update-utmp.service systemd-update-utmp-runlevel.service \
    systemd-hwdb-update.service systemd-firstboot.service systemd-pcrphase.service \
    systemd-ask-password-wall.path systemd-ask-password-console.path \
    apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service fstrim.timer systemd-tmpfiles-clean.timer \
    dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount \
    sys-fs-fuse-connections.mount modprobe@.service kmod-static-nodes.service; do
    ln -sf /dev/null "$root/etc/systemd/system/$unit"
  done
  ln -sf multi-user.target "$root/etc/systemd/system/default.target"
  # It would offer ssh on sockets of the virtual machine that may run this.
  mkdir -p "$root/etc/systemd/system-generators"
  ln -sf /dev/null "$root/etc/systemd/system-generators/systemd-ssh-generator"
}

# Lets apt work in a mounted host.  Packages start no service.
open_apt() {
  local root=$1
  mount -t proc proc "$root/proc"
  mount --bind /etc/resolv.conf "$root/etc/resolv.conf"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod +x "$root/usr/sbin/policy-rc.d"
  chroot "$root" apt-get -q update
}

# Undoes that, and deletes what apt has downloaded.
close_apt() {
  local root=$1
  chroot "$root" apt-get clean
  rm -rf "$root/usr/sbin/policy-rc.d" "$root"/var/lib/apt/lists/*
  umount "$root/etc/resolv.conf" "$root/proc"
}

# Adds an apt repository with Debian's packages of etcd to a mounted host.  The
# host's apt has not read it yet.
build_repository() {
  local root=$1
  open_apt "$root"
  mkdir -p "$root/srv/packages/partial"
  chroot "$root" apt-get -q install -y --no-install-recommends --download-only \
    -o Dir::Cache::archives=/srv/packages etcd-server etcd-client
  close_apt "$root"
  rm -rf "$root"/srv/packages/{partial,lock} "$root"/etc/apt/sources.list*
  (cd "$root/srv/packages" && dpkg-scanpackages --multiversion . >Packages)
  echo 'deb [trusted=yes] file:/srv/packages ./' >"$root/etc/apt/sources.list"
}

# Adds applications that use etcd to a mounted host.
build_clients() {
  local root=$1
  open_apt "$root"
  # Patroni makes its own cluster.
  mkdir -p "$root/etc/postgresql-common"
  echo 'create_main_cluster = false' >"$root/etc/postgresql-common/createcluster.conf"
  DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get -q install -y --no-install-recommends \
    patroni postgresql python3-etcd haproxy
  chroot "$root" systemctl disable postgresql.service patroni.service haproxy.service
  close_apt "$root"
  # Its other dependencies are those of Debian's.
  "$here/../.venv/bin/pip" install --quiet --no-deps --target "$root/opt/patroni" patroni==4.1.5
}

# Adds monitoring servers to a mounted host, and the package of node_exporter,
# which other hosts can install from there.
build_monitoring() {
  local root=$1
  open_apt "$root"
  # Debian 13 has promtool in a package of its own.
  DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get -q install -y --no-install-recommends \
    '?exact-name(promtool)' prometheus victoria-metrics
  chroot "$root" sh -c 'cd /srv && apt-get -q download prometheus-node-exporter && mv ./*.deb node-exporter.deb'
  chroot "$root" systemctl disable prometheus.service victoria-metrics.service
  close_apt "$root"
}

# Adds Debian's etcd, firewalld and ufw to a mounted host.  None of them runs.
build_firewalls() {
  local root=$1
  open_apt "$root"
  chroot "$root" apt-get -q install -y --no-install-recommends --download-only etcd-server etcd-client firewalld ufw
  # In a network of its own, so that no script of these packages can reach the firewall of this machine.
  DEBIAN_FRONTEND=noninteractive unshare --net chroot "$root" \
    apt-get -q install -y --no-install-recommends etcd-server etcd-client firewalld ufw
  chroot "$root" systemctl disable etcd.service firewalld.service
  rm -rf "$root"/var/lib/etcd/*
  close_apt "$root"
}

# Adds Debian's etcd to a mounted host, and what upgrades packages and restarts
# services unasked, with the settings that Ubuntu has.  The timers stay masked.
build_patching() {
  local root=$1
  open_apt "$root"
  DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 chroot "$root" \
    apt-get -q install -y --no-install-recommends etcd-server etcd-client needrestart unattended-upgrades
  chroot "$root" systemctl disable etcd.service unattended-upgrades.service
  # shellcheck disable=SC2016  # this is Perl
  echo '$nrconf{restart} = "a";' >"$root/etc/needrestart/conf.d/automatic.conf"
  echo 'Unattended-Upgrade::Origins-Pattern { "origin=*"; };' >"$root/etc/apt/apt.conf.d/52origins"
  rm -rf "$root"/var/lib/etcd/*
  close_apt "$root"
}

# Gives a mounted host the package managers of other distributions, and what it
# takes to make packages of etcd for them.
build_rpm() {
  local root=$1
  open_apt "$root"
  DEBIAN_FRONTEND=noninteractive chroot "$root" \
    apt-get -q install -y --no-install-recommends createrepo-c dnf dnf-plugins-core rpm zypper
  chroot "$root" sh -ec 'cd /srv; apt-get -q download etcd-server etcd-client
    dpkg-deb -x etcd-server_*.deb etcd; dpkg-deb -x etcd-client_*.deb etcd; rm ./*.deb'
  close_apt "$root"
  # Fedora packages these plugins separately.
  rm "$root/usr/bin/apt-get" "$root"/usr/lib/python3/dist-packages/dnf-plugins/{local,system_upgrade}.py
  # Debian's rpm has its database in the home directory.
  mkdir -p "$root/etc/rpm"
  echo '%_dbpath /var/lib/rpm' >"$root/etc/rpm/macros"
}

# Adds etcd to a mounted host.
build_layer() {
  local etcd=$1 root=$2
  case $etcd in
    package)
      open_apt "$root"
      DEBIAN_FRONTEND=noninteractive chroot "$root" \
        apt-get -q install -y --no-install-recommends etcd-server etcd-client
      chroot "$root" systemctl disable etcd.service
      rm -rf "$root"/var/lib/etcd/*
      close_apt "$root"
      ;;
    *)
      install -m 755 -t "$root/usr/bin" "$cache/etcd/$etcd"/{etcd,etcdctl,etcdutl}
      chroot "$root" useradd --system --user-group --home-dir /var/lib/etcd \
        --no-create-home --shell /usr/sbin/nologin etcd
      ;;
  esac
}

# The Debian mirror of this machine: the one from which apt gets a whole release
# (unlike the sources for updates and security fixes).
mirror() {
  local uri release found=${QUORUM_ETCD_MIRROR:-}
  if [[ -z $found ]]; then
    # shellcheck disable=SC2016  # these are apt's variables
    while read -r uri release; do
      [[ $release == *-* ]] || found=${found:-$uri}
    done < <(apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' 'Component: main' 'Origin: Debian')
  fi
  [[ -n $found ]] || die "apt knows no Debian mirror; name one with QUORUM_ETCD_MIRROR"
  echo "$found"
}
