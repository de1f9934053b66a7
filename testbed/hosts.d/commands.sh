# shellcheck shell=bash
# The commands, and the tools that they need.

: "${beds:?}" "${cache:?}"

count='' flavour=debian-13 etcd=none subnet=''

read_shape() {
  while (($#)); do
    case $1 in
      --count | --flavour | --etcd | --subnet)
        (($# > 1)) || die "$1 wants a value"
        printf -v "${1#--}" %s "$2"
        shift 2
        ;;
      *) die "unknown argument '$1'; see hosts --help" ;;
    esac
  done
  [[ $count =~ ^([1-9][0-9]?)?$ ]] || die "--count is a number from 1 to 99, not '$count'"
  [[ $flavour =~ ^debian-1[23]$ ]] || die "--flavour is debian-12 or debian-13, not '$flavour'"
  [[ $etcd =~ ^(none|repository|package|clients|monitoring|firewalls|patching|rpm|kubeadm|3\.[567])$ ]] ||
    die "--etcd is none, repository, package, clients, monitoring, firewalls, patching, rpm, kubeadm, 3.5, 3.6 or 3.7, not '$etcd'"
  [[ $etcd != kubeadm || $flavour == debian-13 ]] || die "--etcd kubeadm needs --flavour debian-13"
  [[ $subnet =~ ^([0-9]{1,3})?$ ]] || die "--subnet is a number, not '$subnet'"
}

cmd_up() {
  read_shape "${@:2}"
  open_bed "${1:-}"
  install_tools
  local shape="${count:-3} $flavour $etcd"
  if [[ -e $bed/ready ]]; then
    [[ $(<"$bed/ready") == "$shape" ]] ||
      die "bed '$name' exists as '$(<"$bed/ready")', not as '$shape'; hosts down $name removes it"
    local host all
    mapfile -t all < <(hosts_of "$bed")
    for host in "${all[@]}"; do
      power_on "$host"
      set_link "$host" up
    done
    wait_for_ssh "${all[@]}"
  else
    remove_bed "$bed"
    mkdir "$bed"
    trap forget_bed EXIT
    trap 'exit 130' INT TERM HUP
    # Two beds must not get the same subnet.
    exec 7>"$beds/.lock"
    flock 7
    claim_subnet "$subnet"
    make_bridge
    exec 7>&-
    ssh-keygen -q -t ed25519 -N '' -C "quorum.etcd $name" -f "$bed/key"
    add_hosts "${count:-3}" "$flavour" "$etcd"
    echo "$shape" >"$bed/ready"
    trap - EXIT
  fi
  column_of_hosts
}

cmd_add() {
  read_shape "${@:2}"
  need_bed "${1:-}"
  local before
  before=$(hosts_of "$bed" | wc -l)
  trap 'drop_hosts_after "$before"' EXIT
  trap 'exit 130' INT TERM HUP
  add_hosts "${count:-1}" "$flavour" "$etcd"
  trap - EXIT
  column_of_hosts
}

drop_hosts_after() {
  local host
  for host in $(hosts_of "$bed" | tail -n "+$(($1 + 1))"); do
    power_cut "$host"
    rm -rf "$host"
  done
  describe_bed
}

cmd_down() {
  if [[ ${1:-} != --all ]]; then
    open_bed "${1:-}"
    forget_bed
    return
  fi
  local one
  for one in "$beds"/*/; do
    [[ -d $one ]] || continue
    open_bed "$(basename "$one")"
    forget_bed
  done
}

each_host() {
  local action=$1 host
  need_bed "${2:-}"
  shift 2
  (($#)) || die "which host?"
  for host in "$@"; do
    host=$(find_host "$host")
    "$action" "$host"
  done
}

power_on_and_wait() {
  power_on "$1"
  wait_for_ssh "$1"
}

# Boots all of them in parallel.
cmd_power_on() {
  local host all=()
  need_bed "${1:-}"
  shift
  (($#)) || die "which host?"
  for host in "$@"; do
    host=$(find_host "$host")
    all+=("$host")
  done
  for host in "${all[@]}"; do power_on "$host"; done
  wait_for_ssh "${all[@]}"
}

replace_host() {
  power_cut "$1"
  rm -rf "$1"/{upper,work}
  make_disk "$1"
  power_on_and_wait "$1"
}

cmd_move() {
  need_bed "${1:-}"
  local host link network
  host=$(find_host "${2:-}")
  network=10.10.$(<"$bed/subnet")
  [[ ${3:-} == "$network".* ]] || die "move: '${3:-}' is not in $network.0/24"
  link=$(net_of "$bed")-$(<"$host/seq")
  ip -n "$link" address flush dev eth0 scope global
  ip -n "$link" address add "$3/24" dev eth0
  echo "$3" >"$host/address"
  describe_bed
}

cmd_exec() {
  need_bed "${1:-}"
  local host cgroup pid pids
  host=$(find_host "${2:-}")
  shift 2
  (($#)) || die "exec: which command?"
  exec 9>&-
  cgroup=$(cgroup_of "$name/${host##*/}")
  # The host's process 1, by its PID outside; it moves to its own scope during the boot.
  mapfile -t pids < <(cat "$cgroup"/payload/{,init.scope/}cgroup.procs 2>/dev/null)
  for pid in "${pids[@]}"; do
    [[ $(</proc/"$pid"/status) =~ NSpid:[^$'\n']*[[:blank:]]1$'\n' ]] || continue
    # shellcheck disable=SC2093  # the loop ends here
    exec env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
      HOME=/root TERM="${TERM:-dumb}" LANG=C.UTF-8 \
      nsenter --target "$pid" --mount --uts --ipc --net --pid --cgroup --root --wd -- "$@"
  done
  die "$(<"$host/name") has no power"
}

cmd_list() {
  local one
  for one in "$beds"/*/; do
    [[ -d $one ]] || continue
    name=$(basename "$one") bed=${one%/}
    column_of_hosts
  done
}

column_of_hosts() {
  local host
  for host in $(hosts_of "$bed"); do
    printf '%-12s %-8s %-13s %-10s etcd %s\n' \
      "$name" "$(<"$host/name")" "$(<"$host/address")" "$(<"$host/flavour")" "$(<"$host/etcd")"
  done
}

cmd_image() {
  read_shape "$@"
  install_tools
  local lower
  use_image "$flavour" "$etcd"
  tr : '\n' <<<"$lower"
}

# The only permanent change of this machine, apart from caches.
install_tools() {
  local pair missing=()
  for pair in systemd-nspawn=systemd-container debootstrap=debootstrap ip=iproute2 \
    ssh=openssh-client ssh-keygen=openssh-client nsenter=util-linux strace=strace sysctl=procps; do
    command -v "${pair%=*}" >/dev/null || missing+=("${pair#*=}")
  done
  if ((${#missing[@]})); then
    say "installing ${missing[*]}"
    mkdir -p "$cache"
    # apt-get does not wait for another one.
    (
      flock 7
      apt-get -q update
      apt-get -q install -y --no-install-recommends "${missing[@]}" debian-archive-keyring
    ) 7>"$cache/.apt" >&2
  fi
  # Every systemd needs several of these, and the default of 128 is soon used up.
  if (($(sysctl -n fs.inotify.max_user_instances) < 1024)); then
    sysctl -q -w fs.inotify.max_user_instances=1024
  fi
}
