# shellcheck shell=bash
# A bed: its lock, its network, and the files that describe it.

: "${beds:?}"

# Locks a file until this script ends. The holder may delete the file.
lock() {
  [[ -d ${1%/*} ]] || mkdir -p "${1%/*}"
  while
    exec 9>"$1"
    flock --timeout 2 9 || { say "waiting for another command on $name" && flock 9; }
    [[ ! $1 -ef /proc/self/fd/9 ]]
  do :; done
}

open_bed() {
  [[ ${1:-} =~ ^[a-z0-9][a-z0-9-]{0,30}$ ]] || die "not a name for a bed: '${1:-}' (lower-case letters, digits and dashes)"
  name=$1
  bed=$beds/$name
  # Only one command at a time may change a bed.
  lock "$beds/.$name.lock"
}

need_bed() {
  [[ ! ${1:-} =~ ^[a-z0-9] || -d $beds/$1 ]] || die "there is no bed '$1'; make it with: hosts up $1"
  open_bed "${1:-}"
  [[ -e $bed/ready ]] || die "there is no bed '$name'; make it with: hosts up $name"
}

# The directory of the host that the user named.
find_host() {
  local host
  for host in "$bed"/etcd-*; do
    if [[ $1 == "$(<"$host/name")" || $1 == "$(<"$host/address")" ]]; then
      echo "$host"
      return
    fi
  done
  die "bed '$name' has no host '$1'"
}

hosts_of() { find "$1" -mindepth 1 -maxdepth 1 -name 'etcd-[0-9]*' -printf '%p\n' | sort -V; }

# Reserves the first 10.10.N.0/24 that no bed and no route of this machine uses.
claim_subnet() {
  local wanted=$1 n
  for n in ${wanted:-$(seq 10 250)}; do
    if grep -qxs "$n" "$beds"/*/subnet; then continue; fi
    [[ -z $(ip -4 route show root "10.10.$n.0/24") ]] || continue
    [[ -z $(ip -4 route show match "10.10.$n.0/24" | sed '/^default/d') ]] || continue
    echo "$n" >"$bed/subnet"
    return
  done
  die "subnet 10.10.${wanted:-10 to 250}.0/24 is in use on this machine"
}

make_bridge() {
  local net
  net=$(net_of "$bed")
  # Without IPv6 there is no wait for duplicate addresses.
  ip link add "$net" type bridge stp_state 0 forward_delay 0
  sysctl -q -w "net.ipv6.conf.$net.disable_ipv6=1" || true
  ip address add "10.10.$(<"$bed/subnet").1/24" dev "$net"
  ip link set "$net" up
}

# Adds hosts to the bed, boots them all at once, and waits.
add_hosts() {
  local count=$1 flavour=$2 etcd=$3 first i host new=()
  first=$(($(hosts_of "$bed" | wc -l) + 1))
  for ((i = first; i < first + count; i++)); do
    host=$bed/etcd-$i
    mkdir "$host"
    echo "$i" >"$host/seq"
    echo "etcd-$i" >"$host/name"
    echo "10.10.$(<"$bed/subnet").$((10 + i))" >"$host/address"
    echo "$flavour" >"$host/flavour"
    echo "$etcd" >"$host/etcd"
    new+=("$host")
  done
  # shellcheck disable=SC2034  # use_image sets it
  local lower
  use_image "$flavour" "$etcd" "${new[@]}"
  for host in "${new[@]}"; do
    make_disk "$host"
    power_on "$host"
  done
  describe_bed
  wait_for_ssh "${new[@]}"
}

# Writes the files about the bed that others read.
describe_bed() {
  local host seq address comma='' options
  {
    cat <<SSH
Host *
  User root
  IdentityFile $bed/key
  IdentitiesOnly yes
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null
  LogLevel ERROR
SSH
    for host in $(hosts_of "$bed"); do
      printf 'Host %s\n  HostName %s\n' "$(<"$host/name")" "$(<"$host/address")"
    done
  } >"$bed/ssh_config"

  options='-o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR'
  {
    cat <<YAML
---
all:
  vars:
    ansible_user: root
    ansible_ssh_private_key_file: $bed/key
    ansible_ssh_common_args: $options
  children:
    etcd:
      vars:
        etcd_cluster: etcd
      hosts:
YAML
    for host in $(hosts_of "$bed"); do
      printf '        %s: {etcd_seq: %s}\n' "$(<"$host/address")" "$(<"$host/seq")"
    done
  } >"$bed/inventory.yml"

  {
    echo '['
    for host in $(hosts_of "$bed"); do
      seq=$(<"$host/seq") address=$(<"$host/address")
      printf '%s  {"seq": %s, "name": "%s", "address": "%s", "flavour": "%s", "etcd": "%s"}' \
        "$comma" "$seq" "$(<"$host/name")" "$address" "$(<"$host/flavour")" "$(<"$host/etcd")"
      comma=$',\n'
    done
    printf '\n]\n'
  } >"$bed/hosts.json"
}

remove_bed() {
  local bed=$1 cgroup link net
  [[ -e $bed/subnet ]] || { rm -rf "$bed" && return; }
  net=$(net_of "$bed")
  cgroup=$(cgroup_of "$(basename "$bed")")
  for link in /sys/class/net/"$net"-* /sys/class/net/"$net"; do
    if [[ -e $link ]]; then ip link delete "${link##*/}"; fi
  done
  end_cgroup "$cgroup"
  rmdir --ignore-fail-on-non-empty "$(dirname "$cgroup")" 2>/dev/null || true
  for link in /run/netns/"$net"-*; do
    if [[ -e $link ]]; then ip netns delete "${link##*/}"; fi
  done
  # The number must remain reserved until nothing uses it.
  find "$bed" -mindepth 1 -maxdepth 1 ! -name subnet -exec rm -rf {} +
  rm -rf "$bed"
}

# Also releases the lock, so it must come last.
forget_bed() {
  remove_bed "$bed"
  rm -f "$beds/.$name.lock"
}
