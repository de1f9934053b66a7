# shellcheck shell=bash
# A member on loopback with many keys, and what a command costs beside a writer. It is sourced after common.sh.

: "${scratch:?}" "${log:?}" "${runs:?}" "${etcd:?}"
cargo build --quiet --bin etcd-writer
PATH=$PWD/target/collection/ansible_collections/quorum/etcd/plugins/plugin_utils/_bin/$(uname -m):$(testbed/etcd/build "$etcd"):$PATH
loopback=127.78.$((RANDOM % 250)).1
export ETCDCTL_ENDPOINTS=http://$loopback:2379 ETCDCTL_COMMAND_TIMEOUT=10m TMPDIR=$scratch
loaded=$scratch/loaded
servers=()

stop_servers() {
    local server
    for server in "${servers[@]}"; do { kill "$server" && wait "$server"; } || :; done
    servers=()
}
trap 'stop_servers; cleanup' EXIT

# dump LAYOUT KEYS: JSON lines with values of 64 bytes.
dump() {
    awk -v layout="$1" -v keys="$2" 'BEGIN {
        split("pods secrets configmaps events replicasets services/specs", resources)
        for (i = 0; i < keys; i++) {
            if (layout == "flat") key = "/key-" i
            else if (layout == "kubernetes") key = sprintf("/registry/%s/team-%d/web-%x-%d", resources[i % 6 + 1], rand() * 500, rand() * 2^30, i)
            else if (i % 20) key = sprintf("/app/production/sessions/%08x-%d", rand() * 2^30, i)
            else key = sprintf("/%x/%d", rand() * 2^30, i)
            printf "{\"key\":\"%s\",\"value\":\"%064d\"}\n", key, i
        }
    }'
}

# load LAYOUT:KEYS: starts a new member with those keys. The directory `loaded` has them as dump.jsonl and snapshot.db too.
load() {
    stop_servers
    rm -rf "$loaded"
    mkdir "$loaded"
    etcd --data-dir "$loaded/data" --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
        --listen-peer-urls "http://$loopback:2380" >>"$log" 2>&1 &
    servers+=($!)
    until ETCDCTL_COMMAND_TIMEOUT=1s etcdctl get x &>/dev/null; do kill -0 $!; done 2>>"$log"

    dump "${1%:*}" "${1#*:}" >"$loaded/dump.jsonl"
    quorum-etcd put-back --all --from "$loaded/dump.jsonl" --yes >>"$log"
    quorum-etcd export "$loaded/snapshot.db" >>"$log"
    # Otherwise the disk takes these files during a later command, and the member waits for it.
    sync --file-system "$loaded"
}

one_key() { sed -n 4712p "$loaded/dump.jsonl" | jq --raw-output .key; }

# measure COMMAND: prints its median time, its memory in MB, and the longest gap in ms of a client that writes each 10 ms.
measure() {
    local i writer
    target/debug/etcd-writer --endpoints "$ETCDCTL_ENDPOINTS" --interval-ms 10 --log "$scratch/writes" >"$scratch/report" &
    writer=$!
    until grep -qs . "$scratch/writes"; do kill -0 $writer; sleep 0.05; done
    for ((i = 0; i < runs; i++)); do
        if ! /usr/bin/time --append --output "$scratch/times" --format '%e %M' bash -o pipefail -c "$1" >/dev/null 2>>"$log"; then
            echo "failed: $1; see $log" >&2
            kill $writer
            exit 1
        fi
    done
    kill -TERM $writer
    wait $writer
    echo "$(middle "$scratch/times") $(($(cut -d ' ' -f 2 "$scratch/times" | largest -) / 1000)) $(jq .longest_gap_ms "$scratch/report")"
    rm "$scratch/times" "$scratch/writes"
}
