//! Which role reads a variable, and with which tags.

use crate::{ROLES, config_keys, tags};

/// The runs of one role that read a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VariableReader {
    /// The role.
    pub role: &'static str,
    /// Its runs.
    pub runs: Runs,
}

/// Runs, by their tags.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Runs {
    /// With any tags.
    All,
    /// Runs without tags, or with a tag for a part of such a run.
    Main,
    /// Runs with this tag.
    Tagged(&'static str),
}

const fn all(role: &'static str) -> VariableReader {
    VariableReader { role, runs: Runs::All }
}

const fn main(role: &'static str) -> VariableReader {
    VariableReader { role, runs: Runs::Main }
}

const fn tagged(role: &'static str, tag: &'static str) -> VariableReader {
    VariableReader { role, runs: Runs::Tagged(tag) }
}

const ADOPT: VariableReader = all("etcd_adopt");
const BACKUP: VariableReader = all("etcd_backup");
const BACKUP_HISTORY: VariableReader = tagged("etcd_backup", "etcd_history");
const DRILL: VariableReader = tagged("etcd_backup", "etcd_drill");
const ETCD: VariableReader = all("etcd");
const FETCH: VariableReader = tagged("etcd_backup", "etcd_fetch");
const HISTORY: VariableReader = tagged("etcd_restore", "etcd_history");
const KEYS: VariableReader = tagged("etcd_restore", "etcd_keys");
const LIST: VariableReader = tagged("etcd_backup", "etcd_list");
const MAINTAIN: VariableReader = all("etcd_maintain");
const RECOVER: VariableReader = all("etcd_recover");
const REMOVE: VariableReader = all("etcd_remove");
const RESTORE: VariableReader = all("etcd_restore");
const STATUS: VariableReader = all("etcd_status");
const UPGRADE: VariableReader = all("etcd_upgrade");
const USAGE: VariableReader = tagged("etcd_status", "etcd_usage");
const WHOLE_RESTORE: VariableReader = main("etcd_restore");

/// Variables, and their readers with the most likely one first. A name that ends with `_` stands for all that begin with it.
type Row = (&'static [&'static str], &'static [VariableReader]);

/// These say what one run is to do, so a suggested command does not inherit them.
const REQUESTS: &[Row] = &[
    (&["etcd_adopt_inventory"], &[main("etcd_adopt")]),
    (&["etcd_clean"], &[ETCD, RECOVER]),
    (&["etcd_force"], EVERY_ROLE),
    (&["etcd_history_"], &[HISTORY, BACKUP_HISTORY]),
    (&["etcd_perf", "etcd_perf_"], &[tagged("etcd_status", "etcd_perf")]),
    (&["etcd_recover_from"], &[RECOVER]),
    (&["etcd_restore_delete", "etcd_restore_overwrite", "etcd_restore_until"], &[KEYS]),
    (
        &[
            "etcd_restore_key",
            "etcd_restore_namespace",
            "etcd_restore_object",
            "etcd_restore_prefix",
            "etcd_restore_show_values",
        ],
        &[KEYS, HISTORY, BACKUP_HISTORY],
    ),
    (&["etcd_restore_revision", "etcd_restore_time"], &[WHOLE_RESTORE, KEYS, FETCH, DRILL, RECOVER]),
    (
        &["etcd_restore_timeline", "etcd_snapshot_cluster_id"],
        &[RESTORE, FETCH, DRILL, LIST, BACKUP_HISTORY, RECOVER, USAGE],
    ),
    (&["etcd_rm_members"], &[REMOVE]),
    (&["etcd_snapshot"], &[WHOLE_RESTORE, KEYS, FETCH, DRILL, RECOVER, USAGE]),
    (&["etcd_usage_since"], &[USAGE]),
];

/// The first row that has a variable counts. Without a row, every role reads it, unless it sets a key of etcd's configuration.
const SETTINGS: &[Row] = &[
    (&["etcd_backup_dir"], EVERY_ROLE),
    (
        &[
            "etcd_backup_copy_to",
            "etcd_backup_credentials",
            "etcd_backup_identity",
            "etcd_backup_max_size",
            "etcd_backup_timeout",
        ],
        &[BACKUP, ETCD, STATUS, RECOVER, ADOPT, RESTORE],
    ),
    (&["etcd_backup_metrics_dir"], &[BACKUP, ETCD, STATUS, RECOVER, ADOPT, MAINTAIN, all("etcd_monitor")]),
    (
        &["etcd_backup_", "etcd_drill_schedule", "etcd_recording", "etcd_recording_"],
        &[main("etcd_backup"), ETCD, STATUS, RECOVER, ADOPT],
    ),
    (&["etcd_defrag_", "etcd_leader_prefer"], &[MAINTAIN, ETCD, STATUS, RECOVER, ADOPT]),
    (&["etcd_diagnose_dir"], &[tagged("etcd_status", "etcd_diagnose")]),
    (&["etcd_hold_packages", "etcd_preflight", "etcd_sandbox"], CONFIGURING_ROLES),
    (&["etcd_fetch_dir"], &[FETCH, UPGRADE]),
    (&["etcd_maintain_", "etcd_reboot_"], &[tagged("etcd_maintain", "etcd_reboot")]),
    (
        &[
            "etcd_autopilot",
            "etcd_heartbeat_url",
            "etcd_monitoring",
            "etcd_monitor_",
            "etcd_node_exporter_port",
            "etcd_notify",
        ],
        &[all("etcd_monitor"), ETCD, STATUS, RECOVER, ADOPT],
    ),
    (&["etcd_quota_backend_bytes"], &[ETCD, STATUS, RECOVER, ADOPT, UPGRADE, MAINTAIN, RESTORE]),
    (&["etcd_restore_bump"], &[WHOLE_RESTORE, RECOVER]),
    (&["etcd_restore_dir", "etcd_safeguard"], &[RESTORE, REMOVE, RECOVER]),
    (&["etcd_rm_snapshot_dir"], &[REMOVE, RESTORE, BACKUP, RECOVER, USAGE]),
    (&["etcd_rm_"], &[REMOVE]),
    (&["etcd_status_"], &[STATUS]),
    (&["etcd_upgrade_"], &[UPGRADE]),
    (&["etcd_usage_"], &[USAGE]),
];

/// The roles that write or compare the configuration of members.
const CONFIGURING_ROLES: &[VariableReader] = &[ETCD, STATUS, RECOVER, ADOPT, UPGRADE];

const EVERY_ROLE: &[VariableReader] = &[
    ETCD,
    STATUS,
    all("etcd_monitor"),
    MAINTAIN,
    UPGRADE,
    all("etcd_consumers"),
    REMOVE,
    BACKUP,
    RESTORE,
    RECOVER,
    ADOPT,
];

impl VariableReader {
    /// Whether a run of this role with these `--tags` is among its runs.
    #[must_use]
    pub fn includes(self, role: &str, run_tags: &[String]) -> bool {
        self.role == role
            && match self.runs {
                Runs::All => true,
                Runs::Main => run_tags.iter().any(|tag| selects_main(role, tag)),
                Runs::Tagged(wanted) => run_tags.iter().any(|tag| tag == wanted),
            }
    }
}

/// A tag that is not ours may belong to the whole play.
fn selects_main(role: &str, name: &str) -> bool {
    !tags::exists(name) || tags::named(name).any(|(owner, tag)| owner == role && !tag.only_if_named)
}

fn matches(pattern: &str, name: &str) -> bool {
    pattern == name || pattern.ends_with('_') && name.starts_with(pattern)
}

fn find(rows: &[Row], name: &str) -> Option<&'static [VariableReader]> {
    rows.iter().find(|(patterns, _)| patterns.iter().any(|pattern| matches(pattern, name))).map(|(_, readers)| *readers)
}

/// The readers of a variable, the most likely one first.
#[must_use]
pub fn of(name: &str) -> &'static [VariableReader] {
    let sets_config_key = config_keys().any(|(_, variable)| variable == name);
    let usual = if sets_config_key { CONFIGURING_ROLES } else { EVERY_ROLE };
    find(REQUESTS, name).or_else(|| find(SETTINGS, name)).unwrap_or(usual)
}

/// The variables that say what one run is to do. Those of several roles are repeated.
pub fn requests() -> impl Iterator<Item = &'static str> {
    let names = ROLES.iter().flat_map(|role| role.variables).map(|variable| variable.name);
    names.filter(|name| find(REQUESTS, name).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_name_variables_and_tags_that_exist() {
        for (patterns, readers) in REQUESTS.iter().chain(SETTINGS) {
            for pattern in *patterns {
                let mut variables = ROLES.iter().flat_map(|role| role.variables);
                assert!(variables.any(|variable| matches(pattern, variable.name)), "{pattern}");
            }
            for reader in *readers {
                if let Runs::Tagged(tag) = reader.runs {
                    assert!(tags::named(tag).any(|(role, _)| role == reader.role), "{reader:?}");
                }
            }
        }
    }

    #[test]
    fn a_role_reads_the_variables_that_it_declares_and_those_that_its_tasks_name() {
        let roles = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../roles");
        for role in ROLES {
            let files = std::fs::read_dir(roles.join(role.name).join("tasks")).unwrap();
            let tasks: String = files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()).collect();
            let words = tasks.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
            let used = words.filter_map(|word| Some(format!("etcd_{}", word.strip_prefix("_etcd_parsed_")?)));

            for name in used.chain(role.variables.iter().map(|variable| variable.name.to_owned())) {
                assert!(of(&name).iter().any(|reader| reader.role == role.name), "{} reads {name}", role.name);
            }
        }
    }
}
