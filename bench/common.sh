# shellcheck shell=bash
# What the benchmarks share: hosts, times and rows. It is sourced in the checkout, and `bed` names the hosts.

: "${bed:?}"
# A failure within $(...) ends the run too.
shopt -s inherit_errexit
# With these variables, Ansible starts more slowly: no caches of bytecode, and no buffered output.
unset PYTHONDONTWRITEBYTECODE PYTHONUNBUFFERED

scratch=$(mktemp -d)
runs=${RUNS:-5}
etcd=${ETCD:-3.6}
log=target/$bed.log
: >"$log"

cleanup() {
    testbed/hosts down "$bed" >>"$log" 2>&1 || true
    testbed/hosts down "$bed-many" >>"$log" 2>&1 || true
    rm -rf "$scratch"
}
trap cleanup EXIT

fresh() {
    testbed/hosts down "$bed" >>"$log" 2>&1 || true
    testbed/hosts up "$bed" --count 3 --flavour debian-12 --etcd "$etcd" >>"$log" 2>&1
    inventory=$(testbed/hosts inventory "$bed")
    # A playbook's first connection is slower, so all of them get a warm one.
    ansible-playbook -i "$inventory" bench/floor.yml >>"$log" 2>&1
}

root_password() { testbed/hosts exec "$bed" etcd-1 cat /etc/etcd/etcd.pass; }

# The seconds that a command takes. Its output goes to the log, and its failure ends the run.
seconds() {
    local start=$EPOCHREALTIME
    if ! "$@" >>"$log" 2>&1; then
        echo "failed: $*; see $log" >&2
        exit 1
    fi
    awk -v a="$start" -v b="$EPOCHREALTIME" 'BEGIN { printf "%.2f\n", b - a }'
}

# The median of several runs.
median() {
    local i
    for ((i = 0; i < runs; i++)); do seconds "$@"; done | middle
}
middle() { sort -n "$@" | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }
largest() { sort -n "$1" | tail -n 1; }

# The same, each time after a run of the floor, because a shared machine is not always equally fast: "SECONDS FLOOR".
beside() {
    local i
    for ((i = 0; i < runs; i++)); do
        seconds play bench/floor.yml >>"$scratch/floor"
        seconds "$@"
    done | middle
    middle "$scratch/floor"
    rm "$scratch/floor"
}

play() { ansible-playbook -i "$inventory" -e '{"plain_packages": []}' "$@"; }

# Each row is printed as soon as it is measured: what it is, our seconds and those of the floor, and those of the plain playbook.
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.1f", a / b }'; }
row() { printf '| %s | %s s | %s | %s s | %s |\n' "$1" "$2" "$(ratio "$2" "$3")" "$4" "$(ratio "$4" "$2")"; }
ours() { printf '| %s | %s s | %s | | |\n' "$1" "$2" "$(ratio "$2" "$3")"; }

# Copies the certificates of the first member, and sets `address` to its address.
become_client() {
    local file
    for file in ca.crt server.crt server.key; do
        testbed/hosts exec "$bed" etcd-1 cat "/etc/etcd/$file" >"$scratch/$file"
    done
    address=$(ansible-inventory -i "$inventory" --list | python3 -c 'import json, sys; print(json.load(sys.stdin)["etcd"]["hosts"][0])')
}

# written NAME COMMAND...: a client writes during the command. Appends the longest time without a write to NAME.gaps, and
# fails after a lost write.
written() {
    local of=$1 writer
    shift
    seconds play bench/floor.yml >>"$scratch/$of.floor"
    target/debug/etcd-writer --endpoints "https://${address%.*}.11:2379,https://${address%.*}.12:2379" --user "root:$(root_password)" --log "$scratch/writes" \
        --cacert "$scratch/ca.crt" --cert "$scratch/server.crt" --key "$scratch/server.key" >"$scratch/report" &
    writer=$!
    until grep -qs . "$scratch/writes"; do kill -0 $writer; sleep 0.05; done
    seconds "$@"
    kill -TERM $writer
    wait $writer
    rm "$scratch/writes"
    python3 - "$scratch/report" "$of" >>"$scratch/$of.gaps" <<'PYTHON'
import json, sys
report = json.load(open(sys.argv[1]))
assert report["acknowledged"] and not report["lost"] and (sys.argv[2] == "etcdctl" or not report["failed"]), report
print(report["longest_gap_ms"])
PYTHON
}
