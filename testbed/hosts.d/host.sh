# shellcheck shell=bash
# One host: its disk, its link, and its power.
#
# A host's directory holds: lower (its image), upper and work (its own disk),
# seq, name, address, flavour, etcd, and console.log.

: "${here:?}"

net_of() { echo "qe$(<"$1/subnet")"; }

cgroup_of() {
  local place type _
  while read -r _ place type _; do
    [[ $type != cgroup2 ]] || { echo "$place/quorum.etcd/$1" && return; }
  done </proc/self/mounts
  die "no cgroup2 hierarchy is mounted on this machine"
}

# Polls until a command succeeds, for at most this many seconds.
wait_until() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.02
  done
}

is_running() { grep -qs '^populated 1' "$1/cgroup.events"; }
is_dead() { ! is_running "$1"; }

# Ends every process in a cgroup, and removes it.
end_cgroup() {
  local cgroup=$1
  [[ -d $cgroup ]] || return 0
  echo 1 >"$cgroup/cgroup.kill"
  wait_until 20 is_dead "$cgroup" || die "processes in $cgroup do not die"
  find "$cgroup" -depth -type d -exec rmdir {} +
}

make_disk() {
  local host=$1 bed etc=$1/upper/etc
  bed=$(dirname "$host")
  mkdir -p "$etc/ssh" "$host"/{work,root} "$host/upper"/{root,home/admin}/.ssh
  # The directories of a layer hide the image's, their modes included.
  chmod 755 "$host/upper" "$host/upper/home" "$etc" "$etc/ssh"
  chmod 700 "$host/upper/root" "$host/upper"/{root,home/admin}/.ssh
  cp "$bed/key.pub" "$host/upper/root/.ssh/authorized_keys"
  cp "$bed/key.pub" "$host/upper/home/admin/.ssh/authorized_keys"
  chown -R 1000:1000 "$host/upper/home/admin"
  ssh-keygen -q -t ed25519 -N '' -C "$(<"$host/name")" -f "$etc/ssh/ssh_host_ed25519_key"
  cat "$host/name" >"$etc/hostname"
  # A new one, so that systemd does not treat a later boot as the first one.
  tr -d - </proc/sys/kernel/random/uuid >"$etc/machine-id"
  printf '127.0.0.1 localhost\n%s %s\n' "$(<"$host/address")" "$(<"$host/name")" >"$etc/hosts"
  # systemd runs all of these whenever it reads its units. Only mounts are needed.
  local generator
  mkdir -p "$etc/systemd/system-generators"
  chmod 755 "$etc/systemd" "$etc/systemd/system-generators"
  for generator in cryptsetup debug getty gpt-auto hibernate-resume integritysetup rc-local run system-update sysv tpm2 \
    veritysetup; do
    ln -s /dev/null "$etc/systemd/system-generators/systemd-$generator-generator"
  done
  [[ -z ${IDLE_TIMERS-} ]] || idle_timers "$host/upper"
}

# The timers of the jobs in IDLE_TIMERS start a service that does nothing. A backup writes keys and files, so a test that compares those
# would fail whenever it met the schedule. The autopilot may repair a fault that a test has made for a playbook.
idle_timers() {
  local units=$1/usr/local/lib/systemd/system job
  (
    umask 022
    mkdir -p "$units"
    printf '[Service]\nType=oneshot\nExecStart=true\n' >"$units/testbed-no-job.service"
    for job in $IDLE_TIMERS; do
      mkdir -p "$units/etcd-$job.timer.d"
      printf '[Timer]\nUnit=testbed-no-job.service\n' >"$units/etcd-$job.timer.d/idle.conf"
    done
  )
}

plug_in() {
  local host=$1 bed net link
  bed=$(dirname "$host")
  net=$(net_of "$bed")
  link=$net-$(<"$host/seq")
  ip netns add "$link"
  # Always the same MAC address, because peers cache it for a while.
  ip link add "$link" type veth peer name eth0 \
    address "$(printf '02:71:65:00:%02x:%02x' "$(<"$bed/subnet")" "$(<"$host/seq")")" netns "$link"
  ip link set "$link" master "$net" up
  ip -n "$link" link set lo up
  ip -n "$link" address add "$(<"$host/address")/24" dev eth0
  ip -n "$link" link set eth0 up
}

unplug() {
  local host=$1 link
  link=$(net_of "$(dirname "$host")")-$(<"$host/seq")
  if [[ -e /sys/class/net/$link ]]; then ip link delete "$link"; fi
  if [[ -e /run/netns/$link ]]; then ip netns delete "$link"; fi
}

power_on() {
  local host=$1 bed cgroup
  bed=$(dirname "$host")
  cgroup=$(cgroup_of "$(basename "$bed")/$(basename "$host")")
  ! is_running "$cgroup" || return 0
  end_cgroup "$cgroup"
  unplug "$host"
  plug_in "$host"
  mkdir -p "$cgroup"
  # Descriptors must not be inherited, or the host would hold our locks.
  (
    echo "$BASHPID" >"$cgroup/cgroup.procs" || exit
    exec 7>&- 8>&- 9>&- setsid unshare --mount --propagation private \
      "$here/hosts" _boot "$host" </dev/null >>"$host/console.log" 2>&1
  ) &
  wait_until 10 is_running "$cgroup" || die "could not start $(basename "$host")"
}

# Runs in the host's mount namespace, and starts systemd-nspawn again after `systemctl reboot`, for which it exits with 133.
_boot() {
  local host=$1 cgroup status=133
  cgroup=$(cgroup_of "$(basename "$(dirname "$host")")/$(basename "$host")")
  mount -t overlay -o "lowerdir=$(<"$host/lower"),upperdir=$host/upper,workdir=$host/work" overlay "$host/root"
  # A cgroup has either processes or controllers for its children.
  mkdir "$cgroup/firmware"
  echo $$ >"$cgroup/firmware/cgroup.procs"
  while ((status == 133)); do
    status=0
    (echo "$BASHPID" >"$cgroup/cgroup.procs" && spawn "$host") || status=$?
    end_cgroup "$cgroup/payload"
    sed 's/\</-/g' "$cgroup/cgroup.subtree_control" | tee "$cgroup/cgroup.subtree_control"
  done
}

spawn() {
  local host=$1 bed
  bed=$(dirname "$host")
  # This machine may have no systemd or machined to register with, and may use
  # cgroups v1, which Debian 13 refuses.
  export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
  exec systemd-nspawn --quiet --boot --directory="$host/root" \
    --machine="$(basename "$bed")-$(<"$host/name")" --hostname="$(<"$host/name")" \
    --register=no --keep-unit --settings=no --link-journal=no \
    --resolv-conf=off --timezone=off --capability=CAP_NET_ADMIN \
    --system-call-filter=pidfd_getfd \
    --network-namespace-path="/run/netns/$(net_of "$bed")-$(<"$host/seq")"
}

# The network is cut first, because a machine without power does not close its
# connections, as the kernel does for a killed process.  The page cache remains,
# so unsynced writes are kept.
power_cut() {
  local host=$1
  unplug "$host"
  end_cgroup "$(cgroup_of "$(basename "$(dirname "$host")")/$(basename "$host")")"
}

set_link() {
  local host=$1 state=$2
  ip link set "$(net_of "$(dirname "$host")")-$(<"$host/seq")" "$state"
}

has_ssh() {
  local host=$1
  ssh -F "$(dirname "$host")/ssh_config" -o ConnectTimeout=1 "$(<"$host/name")" true >/dev/null 2>&1
}

has_ssh_or_is_dead() { has_ssh "$1" || is_dead "$2"; }

wait_for_ssh() {
  local host cgroup
  for host in "$@"; do
    cgroup=$(cgroup_of "$(basename "$(dirname "$host")")/$(basename "$host")")
    if ! wait_until 180 has_ssh_or_is_dead "$host" "$cgroup" || is_dead "$cgroup"; then
      tail -n 30 "$host/console.log" >&2
      die "$(<"$host/name") ($(<"$host/address")) died, or offers no ssh after 180 s; its console is above"
    fi
  done
}
