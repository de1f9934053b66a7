# shellcheck shell=bash disable=SC2016  # hosts expand the quoted variables
# The functions that the commands of all scenarios have: . prelude.sh BED_DIRECTORY
set -Eeuo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
BED_DIR=$1
CHECKOUT=${BASH_SOURCE[0]%/molecule/shared/prelude.sh}

on() { "$CHECKOUT/testbed/hosts" exec "${BED_DIR##*/}" "$@"; }
all() { local host; for host in etcd-1 etcd-2 etcd-3; do on $host "$@" || return; done; }

# The checks that something is absent. In a test, the substitution of a command that fails is empty too, and would pass.
prints_nothing() {
  local output
  output=$("$@") || return
  [[ -z $output ]] || { echo "unexpected output of $*: $output" >&2; return 1; }
}

# never_prints TEXT COMMAND...: the command succeeds, and its output lacks the text, in any case.
never_prints() {
  local output
  output=$("${@:2}") || return
  [[ ${output,,} != *"${1,,}"* ]] || { echo "unexpected in the output of ${*:2}: $1" >&2; return 1; }
}

# no_files RUNNER DIRECTORIES TEST...: find reports nothing in those directories that exist. RUNNER is `all`, or 'on HOST'.
no_files() {
  # shellcheck disable=SC2086 # The runner may be two words.
  prints_nothing $1 sh -c 'for top in $0; do [ ! -e $top ] || find $top "$@" || exit; done' "${@:2}"
}

# Without a backtrace, which would push the findings out of the report.
audit() { RUST_LIB_BACKTRACE=0 "$CHECKOUT/target/debug/etcd-audit" "${BED_DIR##*/}" "$@"; }

# Gives the group etcd a variable, whose value is in YAML.
setting() { mkdir -p "$BED_DIR/group_vars/etcd"; printf '%s: %s\n' "$1" "$2" >"$BED_DIR/group_vars/etcd/$1.yml"; }

# The inventory has the hosts with these numbers from now on.
members() (
  cd "$BED_DIR"
  sed -i /etcd_seq/d inventory.yml
  for seq; do echo "        $(<"etcd-$seq/address"): {etcd_seq: $seq}"; done >>inventory.yml
)

# The timeout for connections includes the login, which takes long on a busy machine.
patient='export ETCDCTL_DIAL_TIMEOUT=15s ETCDCTL_COMMAND_TIMEOUT=20s'
etcdctl() { local host=$1; shift; on "$host" bash -lc "$patient; "'exec etcdctl "$@"' etcdctl "$@"; }
own() { local host=$1; shift; on "$host" bash -lc "$patient; "'ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 exec etcdctl "$@"' etcdctl "$@"; }
leads() { [[ $(own "$1" endpoint status) == *" true, false, "* ]]; }
hand_over() {
  local host
  for host in "${@:3}"; do
    [[ $host == "$1" ]] || ! leads "$host" || own "$host" move-leader "$2"
  done
  leads "$1"
}
id_of() { own "$1" member list | sed -n "s/, started, $2, .*//p"; }

# etcd refuses a removal until its members have been connected for some time, so it is repeated.
gone() {
  local id
  id=$(id_of "$1" "$2") || return
  [[ -z $id ]] || { own "$1" member remove "$id"; false; }
}
remove_member() { await gone "$1" "$2"; }

# Makes the member on the first of these hosts the leader. The other arguments are the hosts that may lead now.
lead() { await hand_over "$1" "$(id_of "$1" "$1")" "${@:2}"; }

# Waits for a command to succeed, for a minute, or as many seconds as $patience. $pause is the time between two tries.
await() {
  local start=$SECONDS
  until "$@" >/dev/null 2>&1; do
    ((SECONDS - start < ${patience:-60})) || { echo "timed out: $*" >&2; return 1; }
    sleep "${pause:-0.2}"
  done
}

# Kills the run with this process group. The workers of Ansible have their own, and would wait for it forever.
kill_run() {
  kill -STOP -- "-$1" 2>/dev/null || :
  # shellcheck disable=SC2046 # One word for each process.
  kill -KILL -- "-$1" $(pgrep -P "$(pgrep -d, -g "$1")" 2>/dev/null) 2>/dev/null || :
}

# kill_during TASK TENTHS COMMAND...: kills a run so long after this task has begun, and prints the task that was hit.
kill_during() {
  local playing rc=0 log=$BED_DIR/killed.log
  rm -f "$log"
  setsid "${@:3}" >"$log" 2>&1 &
  playing=$!
  patience=300 pause=0.05 await grep -qE "$1|PLAY RECAP" "$log"
  sleep "$2e-1"
  kill_run $playing
  wait $playing || rc=$?
  ((rc == 137)) || { cat "$log" >&2 && return 1; }
  sed -n '/^TASK/s/ [*]*$//p' "$log" | tail -1
}

fake_etcd() { on "$1" sh -c 'printf "#!/bin/sh\necho etcd Version: $1\n" >/usr/local/bin/etcd-fake; chmod +x /usr/local/bin/etcd-fake' fake "$2"; }

# Creates a certificate authority in the directory's ca. Further arguments are for openssl.
ca() {
  mkdir -p "$1/ca"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 -subj /CN=ca \
    -addext keyUsage=critical,keyCertSign,cRLSign -keyout "$1/ca/ca.key" -out "$1/ca/ca.crt" "${@:2}" 2>/dev/null
}

# The files below a directory of the bed that `git add` would take.
staged() (
  repository=$(mktemp -d)
  trap 'rm -r "$repository"' EXIT
  git init --quiet --bare "$repository"
  git -C "$BED_DIR" --git-dir "$repository" --work-tree . ls-files --others --exclude-standard --exclude .gitignore "$1"
)

# What the playbook of this case has printed.
printed() { cat "$BED_DIR"/case.{out,err}; }

# write_keys HOST [OPTIONS...]: becomes a client that puts a key every 50 ms. Without options, it connects as etcdctl does on that host.
write_keys() {
  local files=$BED_DIR/writer-$1 options=("${@:2}") file
  if (($# == 1)); then
    for file in ca.crt server.crt server.key; do on "$1" cat /etc/etcd/$file >"$files.$file"; done
    options=(
      --endpoints "$(on "$1" sh -c '. /etc/profile.d/etcdctl.sh; echo "$ETCDCTL_ENDPOINTS"')"
      --user "$(on "$1" sh -c '. /etc/profile.d/etcdctl.sh; echo "$ETCDCTL_USER"')"
      --cacert "$files.ca.crt" --cert "$files.server.crt" --key "$files.server.key"
    )
  fi
  exec "$CHECKOUT/target/debug/etcd-writer" "${options[@]}" --log "$files.log"
}
