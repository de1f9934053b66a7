# shellcheck shell=bash
# Kills restores, after molecule/shared/kubeadm.sh. target/molecule/kubeadm_kills.txt says where.
: "${dir:?}" "${nodes:?}" "${root:?}" "${bed:?}"
restoring=(etcd-restore.yml -e "etcd_snapshot=$dir/saved.db" -e etcd_force=in_use --skip-tags etcd_pause)
# Each one is hit, after a random delay. At a random time of the whole run, most kills would hit a wait.
tasks=('Record the restore' 'Stop the control plane' 'Stop all members' 'Restore the member' 'Restore the member' 'Let etcd start again'
    'Start the members' 'Inspect the restored cluster' 'Start the control plane' 'Restart the kubelets')
seed=${SEED:-$RANDOM}
RANDOM=$seed
report=$root/target/molecule/kubeadm_kills.txt
mkdir -p "${report%/*}"
echo "SEED=$seed" | tee "$report"

# All nodes on which the kubelet would start etcd have data, and have had the same restores.
is_consistent() {
    local states
    # shellcheck disable=SC2016  # the host's shell expands it
    states=$(all sh -c 'if [ -e /etc/kubernetes/manifests/etcd.yaml ] || pgrep -x etcd >/dev/null; then
        [ -e /var/lib/etcd/member/snap/db ] && echo $(ls -d /var/lib/etcd.* | wc -l); fi')
    (($(sort -u <<<"$states" | wc -l) == 1))
}

is_idle() { all sh -c '! grep -qsaE "etcd_snapsho[t]|snapsho[t].restore" /proc/[0-9]*/cmdline'; }

finish() { play "$@" >"$dir/finished.log" 2>&1 || { cat "$dir/finished.log" && return 1; }; }

state=saved
for task in "${tasks[@]}"; do
    [[ $state == spoiled ]] || spoil
    all sh -c 'rm -rf /var/lib/etcd.*'
    kill_during "$task" $((RANDOM % 12)) "$root/molecule/shared/play" "$bed" "${restoring[@]}" | tee -a "$report"
    if ((RANDOM % 5 < 2)); then
        echo '  with a power cut' | tee -a "$report"
        hosts power-cut "${nodes[@]}"
        hosts power-on "${nodes[@]}"
        rm -f "$dir"/connections/*
        all systemctl start kubelet
    fi
    await is_idle
    is_consistent
    # Before the record, a rollback would be one of the restore before.
    if [[ $task != Record* ]] && ((RANDOM % 3 == 0)); then
        echo '  rolled back' | tee -a "$report"
        finish etcd-restore.yml -t etcd_rollback -e etcd_force=in_use --skip-tags etcd_pause
        state=spoiled
    else
        finish "${restoring[@]}"
        state=saved
    fi
    is_back_at $state
    audit --foreign
    cp "$dir/etcd.ledger" "$dir/spoiled.ledger"
done
