# shellcheck shell=bash
# Faults of a host that keeps running: no network, and a slow disk.

link_down() { set_link "$1" down; }
link_up() { set_link "$1" up; }

is_traced() { ! grep -q '^TracerPid:[[:blank:]]*0$' "/proc/$1/status"; }
slow_disk() {
  local cgroup pid
  cgroup=$(cgroup_of "$(basename "$(dirname "$1")")/$(basename "$1")")
  read -r pid <"$cgroup/payload/system.slice/etcd.service/cgroup.procs" || die "$(<"$1/name") runs no etcd"
  mkdir -p "$cgroup/tracer"
  (
    echo "$BASHPID" >"$cgroup/tracer/cgroup.procs" || exit
    exec 7>&- 8>&- 9>&- setsid strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=150000 \
      -p "$pid" </dev/null >>"$1/console.log" 2>&1
  ) &
  wait_until 10 is_traced "$pid" || die "cannot trace the etcd of $(<"$1/name")"
}
fast_disk() { end_cgroup "$(cgroup_of "$(basename "$(dirname "$1")")/$(basename "$1")")/tracer"; }
