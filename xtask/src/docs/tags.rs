//! The table of tags, for the manual.

/// The names of a tag, and what it does, in Markdown.
type Tag = (&'static [&'static str], &'static str);

/// The tags of each role.
pub(super) const TAGS: &[(&str, &[Tag])] = &[
    ("etcd", ETCD),
    ("etcd_status", STATUS),
    ("etcd_monitor", MONITOR),
    ("etcd_maintain", MAINTAIN),
    ("etcd_upgrade", UPGRADE),
    ("etcd_consumers", CONSUMERS),
    ("etcd_remove", REMOVE),
    ("etcd_backup", BACKUP),
    ("etcd_restore", RESTORE),
    ("etcd_recover", RECOVER),
    ("etcd_adopt", ADOPT),
];

const ETCD: &[Tag] = &[
    (&["etcd_assert"], "checks the inventory and the hosts; runs with every tag"),
    (&["etcd_install"], "installs etcd from packages or an archive, where it is missing"),
    (&["etcd_dir"], "creates directories"),
    (
        &["etcd_conf"],
        "writes configuration, unit, password file, the holds of packages and the environment of etcdctl; restarts nothing, and reports what a restart would apply",
    ),
    (&["etcd_env"], "writes only `/etc/profile.d/etcdctl.sh`"),
    (
        &["etcd_cert", "etcd_cert_issue", "etcd_cert_copy"],
        "creates, renews and installs certificates; etcd reloads them without a restart",
    ),
    (&["etcd_config"], "`etcd_conf` and `etcd_cert`; add `etcd_launch` to restart the members that need it"),
    (&["etcd_member"], "joins new hosts to the running cluster (`etcd_init=existing`), and promotes learners"),
    (&["etcd_launch"], "starts stopped members, and restarts those that run with an older configuration"),
    (&["etcd_auth"], "manages root and further users, roles and permissions, and enables authentication"),
    (
        &["etcd_register", "register", "add_metrics"],
        "writes scrape targets to the hosts of group `infra`, and renews the certificates of their servers; runs with `etcd_cert` too",
    ),
    (&["etcd_jobs"], "installs, updates and removes the [scheduled jobs](../guides/jobs.md) of members"),
    (&["etcd_consumers"], "gives applications their users, certificates and endpoints"),
    (&["etcd_ca_rotate"], "only if named: all steps, and then replaces the CA with a new one, in three rounds"),
    (&["etcd_clean"], "only if named: removes members and clusters, as role `etcd_remove` does"),
    (&["etcd_purge"], "only if named: the same, regardless of `etcd_safeguard`"),
];

const ADOPT: &[Tag] = &[(&["etcd_takeover"], "only if named: takes the members over, instead of describing them")];

const STATUS: &[Tag] = &[
    (
        &["etcd_preflight"],
        "only if named: checks disks, ports, clocks, memory and limits of hosts, also before they have etcd",
    ),
    (
        &["etcd_perf"],
        "only if named: measures how fast disks and network are for etcd, and whether that has changed; with `-e etcd_perf=active`, under load",
    ),
    (&["etcd_usage"], "only if named: shows what fills the database of each cluster, or that of `etcd_snapshot`"),
    (
        &["etcd_diagnose"],
        "only if named: writes configuration, logs and metrics of all members to one file for each cluster, and explains known problems in the logs",
    ),
];

const MONITOR: &[Tag] = &[
    (&["etcd_metrics"], "installs the timer on the members, and runs it once"),
    (&["etcd_monitor_conf"], "configures the servers, or writes their files on the controller"),
];

const MAINTAIN: &[Tag] = &[
    (&["etcd_defrag"], "defragments the clusters that need it, and leaves the others alone"),
    (
        &["etcd_compact"],
        "only if named: deletes old revisions of keys; with `etcd_defrag`, their space is released too",
    ),
    (&["etcd_disarm"], "only if named: ends the alarm NOSPACE, if all databases are smaller than their quota"),
    (
        &["etcd_move_leader"],
        "only if named: makes the first host of `etcd_leader_prefer` whose member serves the leader; without any, the most current follower",
    ),
    (
        &["etcd_reboot"],
        "only if named: runs `etcd_maintain_tasks` on one host of each cluster at a time, reboots it, and runs `etcd_maintain_tasks_after`",
    ),
    (&["etcd_stop"], "only if named: saves a snapshot to `etcd_backup_dir`, then stops all members of the clusters"),
    (&["etcd_start"], "only if named: starts all members that do not run, together"),
    (&["etcd_maintain_conf"], "installs or removes the schedule"),
];

const UPGRADE: &[Tag] = &[(&["etcd_upgrade_plan"], "prints the plan, and changes nothing")];

const CONSUMERS: &[Tag] = &[(&["etcd_consumers"], "all steps")];

const REMOVE: &[Tag] = &[
    (&["etcd_safeguard"], "checks, and changes nothing; runs with every tag"),
    (&["etcd_pause"], "pauses for 3 seconds"),
    (&["etcd_deregister", "deregister", "rm_metrics"], "removes the scrape targets from the hosts of group `infra`"),
    (
        &["etcd_snapshot"],
        "saves a snapshot of a cluster that is removed as a whole; runs with every tag that deletes data",
    ),
    (&["etcd_leave"], "removes the members from their cluster"),
    (&["etcd_svc", "etcd_stop"], "stops and disables etcd"),
    (&["etcd_data"], "deletes data, configuration, certificates, unit and environment of members that have left"),
    (&["etcd_pkg"], "removes the packages, if `etcd_rm_pkg` is true"),
];

const HISTORY: Tag = (
    &["etcd_history"],
    "only if named: shows the largest deletions in the recording, or what happened to the keys of \
     `etcd_restore_prefix` or `etcd_restore_namespace`; changes nothing",
);

const BACKUP: &[Tag] = &[
    (&["etcd_backup_conf"], "installs executable, `/etc/etcd/backup.json`, services and timers; takes no backup"),
    (&["etcd_backup_run"], "takes a backup now"),
    (&["etcd_list"], "only if named: shows the snapshots and recordings on all members and in all destinations"),
    HISTORY,
    (
        &["etcd_fetch"],
        "only if named: fetches the newest undamaged snapshot of each cluster, or `etcd_snapshot`, `etcd_restore_time` or `etcd_restore_revision`, and verifies it on the controller",
    ),
    (
        &["etcd_drill"],
        "only if named: restores the newest snapshot of each cluster to a scratch server on the host that has it; or `etcd_snapshot`, `etcd_restore_time` or `etcd_restore_revision`, and unless that is a file also a copy from each destination",
    ),
];

const RESTORE: &[Tag] = &[
    (&["etcd_safeguard"], "verifies and checks, and changes nothing; runs with every tag"),
    (&["etcd_pause"], "pauses for 3 seconds"),
    (&["etcd_restore"], "runs all steps"),
    (&["etcd_rollback"], "only if named: puts the previous data back"),
    (
        &["etcd_keys"],
        "only if named: puts the keys of `etcd_restore_prefix` or `etcd_restore_namespace` back into the running cluster, instead of restoring it",
    ),
    HISTORY,
];

const RECOVER: &[Tag] = &[(&["etcd_pause"], "pauses for 3 seconds before the first change")];

#[cfg(test)]
mod tests {
    use super::TAGS;
    use std::collections::BTreeSet;

    #[test]
    fn the_table_has_the_tags_that_the_roles_have() {
        let documented: BTreeSet<&&str> =
            TAGS.iter().flat_map(|(_, tags)| *tags).flat_map(|(names, _)| *names).collect();
        assert_eq!(documented, etcd_desired::TAGS.iter().collect());
    }
}
