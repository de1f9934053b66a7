//! The tags of the roles. Runs check theirs against this table, and the manual lists it.

/// A tag of a role.
#[derive(Clone, Copy, Debug)]
pub struct Tag {
    /// Its name, and its aliases.
    pub names: &'static [&'static str],
    /// What it does, in Markdown.
    pub effect: &'static str,
    /// Whether a run without tags leaves it out.
    pub only_if_named: bool,
}

const fn part(names: &'static [&'static str], effect: &'static str) -> Tag {
    Tag { names, effect, only_if_named: false }
}

const fn on_request(names: &'static [&'static str], effect: &'static str) -> Tag {
    Tag { names, effect, only_if_named: true }
}

/// The names of all tags. Those of several roles are repeated.
pub fn names() -> impl Iterator<Item = &'static str> {
    BY_ROLE.iter().flat_map(|(_, tags)| *tags).flat_map(|tag| tag.names).copied()
}

/// The roles that have a tag with this name.
pub fn named(name: &str) -> impl Iterator<Item = (&'static str, &'static Tag)> {
    let all = BY_ROLE.iter().flat_map(|(role, tags)| tags.iter().map(|tag| (*role, tag)));
    all.filter(move |(_, tag)| tag.names.contains(&name))
}

/// Whether any role has this tag.
#[must_use]
pub fn exists(name: &str) -> bool {
    named(name).next().is_some()
}

/// The tags of each role.
pub const BY_ROLE: &[(&str, &[Tag])] = &[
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
    part(&["etcd_assert"], "checks the inventory and the hosts; runs with every tag"),
    part(&["etcd_install"], "installs etcd from packages or an archive, where it is missing"),
    part(&["etcd_dir"], "creates directories"),
    part(
        &["etcd_conf"],
        "writes configuration, unit, password file, the holds of packages and the environment of etcdctl; restarts nothing, and reports what a restart would apply",
    ),
    part(&["etcd_env"], "writes only `/etc/profile.d/etcdctl.sh`"),
    part(
        &["etcd_cert", "etcd_cert_issue", "etcd_cert_copy"],
        "creates, renews and installs certificates; etcd reloads them without a restart",
    ),
    part(&["etcd_config"], "`etcd_conf` and `etcd_cert`; add `etcd_launch` to restart the members that need it"),
    part(&["etcd_member"], "joins new hosts to the running cluster (`etcd_init=existing`), and promotes learners"),
    part(&["etcd_launch"], "starts stopped members, and restarts those that run with an older configuration"),
    part(&["etcd_auth"], "manages root and further users, roles and permissions, and enables authentication"),
    part(
        &["etcd_register", "register", "add_metrics"],
        "writes scrape targets to the hosts of group `infra`, and renews the certificates of their servers; runs with `etcd_cert` too",
    ),
    part(&["etcd_jobs"], "installs, updates and removes the [scheduled jobs](../guides/jobs.md) of members"),
    part(&["etcd_consumers"], "gives applications their users, certificates and endpoints"),
    on_request(&["etcd_ca_rotate"], "all steps, and then replaces the CA with a new one, in three rounds"),
    on_request(&["etcd_clean"], "removes members and clusters, as role `etcd_remove` does"),
    on_request(&["etcd_purge"], "the same, regardless of `etcd_safeguard`"),
];

const ADOPT: &[Tag] = &[on_request(&["etcd_takeover"], "takes the members over, instead of describing them")];

const STATUS: &[Tag] = &[
    on_request(
        &["etcd_preflight"],
        "checks disks, ports, clocks, memory and limits of hosts, also before they have etcd",
    ),
    on_request(
        &["etcd_perf"],
        "measures how fast disks and network are for etcd, and whether that has changed; with `-e etcd_perf=active`, under load",
    ),
    on_request(&["etcd_usage"], "shows what fills the database of each cluster, or that of `etcd_snapshot`"),
    on_request(
        &["etcd_diagnose"],
        "writes configuration, logs and metrics of all members to one file for each cluster, and explains known problems in the logs",
    ),
];

const MONITOR: &[Tag] = &[
    part(
        &["etcd_autopilot"],
        "installs the [autopilot](../guides/autopilot.md) on the members; needs no node_exporter",
    ),
    part(&["etcd_metrics"], "the same, lets it export the status, and runs it once"),
    on_request(&["etcd_notify_test"], "sends a test message from each member to each receiver of `etcd_notify`"),
    part(&["etcd_monitor_conf"], "configures the servers, or writes their files on the controller"),
];

const MAINTAIN: &[Tag] = &[
    part(&["etcd_defrag"], "defragments the clusters that need it, and leaves the others alone"),
    on_request(&["etcd_compact"], "deletes old revisions of keys; with `etcd_defrag`, their space is released too"),
    on_request(&["etcd_disarm"], "ends the alarm NOSPACE, if all databases are smaller than their quota"),
    on_request(
        &["etcd_move_leader"],
        "makes the first host of `etcd_leader_prefer` whose member serves the leader; without any, the most current follower",
    ),
    on_request(
        &["etcd_reboot"],
        "runs `etcd_maintain_tasks` on one host of each cluster at a time, reboots it, and runs `etcd_maintain_tasks_after`",
    ),
    on_request(&["etcd_stop"], "saves a snapshot to `etcd_backup_dir`, then stops all members of the clusters"),
    on_request(&["etcd_start"], "starts all members that do not run, together"),
    part(&["etcd_maintain_conf"], "installs or removes the schedule"),
];

const UPGRADE: &[Tag] = &[part(&["etcd_upgrade_plan"], "prints the plan, and changes nothing")];

const CONSUMERS: &[Tag] = &[part(&["etcd_consumers"], "all steps")];

const REMOVE: &[Tag] = &[
    part(&["etcd_safeguard"], "checks, and changes nothing; runs with every tag"),
    part(&["etcd_pause"], "pauses for 3 seconds"),
    part(
        &["etcd_deregister", "deregister", "rm_metrics"],
        "removes the scrape targets from the hosts of group `infra`",
    ),
    part(
        &["etcd_snapshot"],
        "saves a snapshot of a cluster that is removed as a whole; runs with every tag that deletes data",
    ),
    part(&["etcd_leave"], "removes the members from their cluster"),
    part(&["etcd_svc", "etcd_stop"], "stops and disables etcd"),
    part(&["etcd_data"], "deletes data, configuration, certificates, unit and environment of members that have left"),
    part(&["etcd_pkg"], "removes the packages, if `etcd_rm_pkg` is true"),
];

const HISTORY: Tag = on_request(
    &["etcd_history"],
    "shows the largest deletions in the recording, or what happened to [some keys](../guides/keys.md); changes nothing",
);

const BACKUP: &[Tag] = &[
    part(&["etcd_backup_conf"], "installs executable, `/etc/etcd/backup.json`, services and timers; takes no backup"),
    part(&["etcd_backup_run"], "takes a backup now"),
    on_request(&["etcd_list"], "shows the snapshots and recordings on all members and in all destinations"),
    HISTORY,
    on_request(
        &["etcd_fetch"],
        "fetches the newest undamaged snapshot of each cluster, or `etcd_snapshot`, `etcd_restore_time` or `etcd_restore_revision`, and verifies it on the controller",
    ),
    on_request(
        &["etcd_drill"],
        "restores the newest snapshot of each cluster to a scratch server on the host that has it; or `etcd_snapshot`, `etcd_restore_time` or `etcd_restore_revision`, and unless that is a file also a copy from each destination",
    ),
];

const RESTORE: &[Tag] = &[
    part(&["etcd_safeguard"], "verifies and checks, and changes nothing; runs with every tag"),
    part(&["etcd_pause"], "pauses for 3 seconds"),
    part(&["etcd_restore"], "runs all steps"),
    on_request(&["etcd_rollback"], "puts the previous data back"),
    on_request(
        &["etcd_keys"],
        "puts [some keys](../guides/keys.md) back into the running cluster, instead of restoring it",
    ),
    HISTORY,
];

const RECOVER: &[Tag] = &[part(&["etcd_pause"], "pauses for 3 seconds before the first change")];
