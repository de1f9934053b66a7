# shellcheck shell=bash
# Functions for scenarios with a real kubeadm, after prelude.sh: . kubeadm.sh BED [NUMBER_OF_NODES]
bed=$1
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
dir=$("$root/testbed/hosts" dir "$bed")
mapfile -t nodes < <(seq --format etcd-%g "${2:-3}")

all() { local node; for node in "${nodes[@]}"; do on "$node" "$@" || return; done; }
play() { "$root/molecule/shared/play" "$bed" "$@"; }
hosts() { "$root/testbed/hosts" "$1" "$bed" "${@:2}"; }
kubeadm() { "$root/testbed/kubeadm" "$1" "$bed" "${@:2}"; }
kubectl() { kubeadm kubectl "$@"; }
etcdctl() { kubeadm etcdctl "$@"; }
is_down() { ! on "$1" pgrep -x etcd; }
are_ready() { for node in "${nodes[@]}"; do kubectl "$node" get --raw /readyz || return; done; }
kubelet_of() { on "$1" systemctl show kubelet --property InvocationID; }
manifests() { all sh -c 'cd /etc/kubernetes/manifests && sha256sum -- * && stat -c "%n %a %U %Y" -- *'; }

# The nodes, and the inventory that describes them.
adopt() {
    rm "$dir/group_vars/all.yml"
    members "${nodes[@]#etcd-}"
    kubeadm init "${nodes[@]}"
    play etcd-adopt.yml -e "etcd_adopt_inventory=$dir/adopted.yml"
    cp "$dir/adopted.yml" "$dir/inventory.yml"
    manifests >"$dir/manifests"
    kubectl etcd-1 create namespace shop
    kubectl etcd-1 -n shop create configmap changed --from-literal value=saved
    kubectl etcd-1 -n shop create secret generic deleted --from-literal value=secret
}

# Takes the snapshot saved.db with etcdctl.
save() {
    etcdctl etcd-1 snapshot save /root/saved.db
    on etcd-1 cat /root/saved.db >"$dir/saved.db"
    touch "$dir/etcd.ledger"
    cp "$dir/etcd.ledger" "$dir/saved.ledger"
}

spoil() {
    kubectl etcd-1 -n shop patch configmap changed --patch '{"data": {"value": "spoiled"}}'
    kubectl "${nodes[1]:-etcd-1}" -n shop delete secret deleted
    kubectl "${nodes[-1]}" -n shop create configmap added --from-literal value=later
    cp "$dir/etcd.ledger" "$dir/spoiled.ledger"
}

# has saved|spoiled: each API server has these objects, in etcd and in its cache, and the manifests are as they were.
has() {
    local node version found
    local -A expected=([saved]='saved c2VjcmV0' [spoiled]='later spoiled')
    for node in "${nodes[@]}"; do
        for version in '' 0; do
            found=$(for resource in configmaps secrets; do
                kubectl "$node" get --raw "/api/v1/namespaces/shop/$resource?resourceVersion=$version"
            done | jq --raw-output '.items[].data.value | values' | xargs)
            [[ $found == "${expected[$1]}" ]] || { echo "$node has: $found" >&2 && return 1; }
        done
    done
    manifests | diff - "$dir/manifests"
}

# The same after a restore or a rollback, which takes the writes of the audit back too.
is_back_at() {
    has "$1"
    cp "$dir/$1.ledger" "$dir/etcd.ledger"
}

move_leader() {
    local id node
    id=$(etcdctl "$1" member list | sed -n "s/, started, $1, .*//p")
    for node in "${nodes[@]}"; do ! etcdctl "$node" move-leader "$id" || return 0; done
    false
}

stop_member() {
    on "$1" sh -c 'systemctl stop kubelet; pkill -KILL -x etcd || :'
    await is_down "$1"
}

# The kubelets then try to start these members without their data.
lose_data() {
    local node
    for node; do stop_member "$node"; done
    for node; do on "$node" sh -c 'rm -r /var/lib/etcd; systemctl start kubelet'; done
}

# With RECORD=yes, rewrites this situation for the tests of the planners. The first one is `healthy`.
record() {
    [[ ${RECORD-} == yes ]] || return 0
    local recordings=$root/testbed/plans/tests/recorded/kubeadm format=(jq -L "$root/molecule/recordings") network
    network=$(cut -d. -f1-3 "$dir/etcd-1/address")
    play "$root/molecule/shared/kubeadm_facts.yml" -e "directory=$dir"
    play ansible-inventory --list | cat - "$dir/facts.json" | sed "s/${network//./\\.}\./192.0.2./g; s,$dir,,g" |
        "${format[@]}" --slurp 'include "normalize"; of_kubeadm' >"$dir/recorded.json"
    mkdir -p "$recordings"
    [[ $1 != healthy ]] || "${format[@]}" 'include "format"; baseline' "$dir/recorded.json" >"$recordings/baseline.json"
    # shellcheck disable=SC2016  # a variable of jq
    "${format[@]}" --raw-output --slurpfile baseline "$recordings/baseline.json" 'include "format"; recording($baseline[0])' \
        "$dir/recorded.json" >"$recordings/$1.json"
}
