# shellcheck shell=bash
# Kills recoveries that salvage, after the tools of cases.yml. target/molecule/salvage_kills.txt says where.
: "${root:?}" "${bed:?}"
recovering=("$root/molecule/shared/play" "$bed" etcd-recover.yml --skip-tags etcd_pause)
# Each one is hit, after a random delay. At a random time of the whole run, most kills would hit a wait.
tasks=('Stop and disable members' 'Make one file' 'Send them to the host' 'Make a snapshot from what is left' 'Verify the snapshot'
    'Record the restore' 'Restore the member' 'Let etcd start again' 'Start the members' 'Inspect the restored cluster')
seed=${SEED:-$RANDOM}
RANDOM=$seed
report=$root/target/molecule/salvage_kills.txt
mkdir -p "${report%/*}"
echo "SEED=$seed" | tee "$report"

for task in "${tasks[@]}"; do
    etcdctl etcd-1 put /killed "$task"
    cut_power
    for n in 1 2; do lose_database $n; done

    kill_during "$task" $((RANDOM % 6)) "${recovering[@]}" | tee -a "$report"
    await all sh -c '! grep -qsaE "etcd_salvag[e]|etcd_snapsho[t]|snapsho[t].restore" /proc/[0-9]*/cmdline'
    "${recovering[@]}" >"$BED_DIR/finished.log" 2>&1 || { cat "$BED_DIR/finished.log" && false; }
    has /killed "$task"
    audit --changes
done
