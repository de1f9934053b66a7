//! The settings and the schedule of a job, from its variables and from what is installed. Pure.

use crate::installed::InstalledJobs;
use etcd_errors::Failure;
use etcd_facts::{DesiredJob, Job, JobVariable, Jobs, Object};
use serde::Deserialize;
use serde_json::Value;
use std::path::PathBuf;

/// What a job runs with.
#[derive(Debug, Default)]
pub(crate) struct Settings {
    /// The content of its file.
    pub keys: Object,
    /// The keys as a type, once they are complete.
    pub values: Values,
    /// Empty if the template has one.
    pub schedule: String,
    /// The variables whose installed value changes.
    pub changed: Vec<String>,
    /// The installed values that stay, although they are not the defaults.
    pub unlisted: Vec<String>,
    /// Whether this job writes the file.
    pub is_writer: bool,
}

/// The settings on which the installation of a job depends. Its program reads all of them into a type of its own.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Values {
    /// The directory of its snapshots.
    pub dir: Option<PathBuf>,
    /// The directory of its results.
    pub status_dir: Option<PathBuf>,
    /// The directory of its metrics.
    pub metrics_dir: Option<PathBuf>,
    /// Its time limit on one member, in seconds.
    pub timeout: Option<u64>,
    /// The destinations of its copies.
    pub copy_to: Vec<Value>,
    /// Whether the autopilot exports the status.
    pub exports: bool,
    /// When it defragments, unless that is no string.
    pub defrag_schedule: Value,
}

impl Values {
    /// An empty string stands for an unset key.
    pub(crate) fn of(keys: &Object) -> Result<Self, Failure> {
        let set = keys.clone().into_iter().filter(|(_, value)| value != "");
        serde_path_to_error::deserialize(Value::from_iter(set)).map_err(|error| {
            let msg = format!("an installed setting is invalid ({error}): set its variable in the inventory");
            Failure::invalid_option(msg)
        })
    }
}

impl Settings {
    pub(crate) fn of(jobs: &Jobs, desired: &DesiredJob, installed: &InstalledJobs, has_other_installer: bool) -> Self {
        let (job, mut settings) = (desired.job, Self::default());
        let present = installed.settings(job).unwrap_or_default();
        settings.keys = serde_json::from_str(job.spec().constants).unwrap_or_default();
        settings.keys.insert("cluster".into(), jobs.cluster.clone().into());
        settings.keys.extend(jobs.member.keys(job, has_other_installer));

        let base = job.spec().base;
        settings.is_writer = installed.writer(jobs, base) == Some(job);
        if settings.is_writer && job != base {
            settings.keys.insert(Job::SCHEDULED.into(), false.into());
        }

        let shares_file =
            |other: &&DesiredJob| other.job == base || other.job.spec().base == base && installed.gets(other);
        for reader in jobs.desired.iter().filter(shares_file) {
            let part = Self::of_variables(reader, &present);
            settings.keys.extend(part.keys);
            if reader.job == job || reader.job == base && settings.is_writer {
                settings.unlisted.extend(part.unlisted);
            }
            if settings.is_writer {
                settings.changed.extend(part.changed);
            }
        }

        if let Some(name) = job.schedule() {
            let schedule = settings.choose(desired, name, installed.schedule(job).map(Value::from));
            settings.schedule = schedule.as_str().unwrap_or_default().to_owned();
        }
        settings.keys.sort_keys();
        settings
    }

    /// The keys that have the variables of one job. `present` has the installed ones.
    fn of_variables(desired: &DesiredJob, present: &Object) -> Self {
        let mut part = Self::default();
        for (key, name) in desired.job.spec().variables {
            let JobVariable { default, notation } = definition(desired, name);
            let implied = (!desired.job.is_base()).then_some(default);
            let installed = present.get(*key).map(|value| notation.to_variable(value)).or_else(|| implied.clone());
            let value = part.choose(desired, name, installed);
            if implied.as_ref() != Some(&value) {
                part.keys.insert((*key).to_owned(), notation.to_key(value));
            }
        }
        part
    }

    /// The value of a variable, which is the inventory's, or else the installed one, or else the default.
    fn choose(&mut self, desired: &DesiredJob, name: &str, installed: Option<Value>) -> Value {
        let given = desired.variables.get(name).filter(|value| !value.is_null());
        let value = given.cloned().unwrap_or_else(|| definition(desired, name).default);
        let Some(installed) = installed.filter(|installed| *installed != value) else { return value };
        if desired.variables.contains_key(name) {
            self.changed.push(name.to_owned());
            return value;
        }

        // Role `etcd_monitor` sets these two by itself, and what is turned off needs no variable.
        let is_of_monitoring = ["etcd_monitoring", "etcd_backup_metrics_dir"].contains(&name);
        let is_derived = desired.job == Job::Autopilot && (is_of_monitoring || installed == false);
        self.unlisted.extend((!is_derived).then(|| format!("{name}: {installed}")));
        installed
    }
}

/// The default and the notation of a variable.
fn definition(desired: &DesiredJob, name: &str) -> JobVariable {
    desired.definitions.get(name).cloned().unwrap_or_default()
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use serde_json::json;

    fn backup(run: &str, variables: Value, installed: &str) -> Settings {
        first(run, json!([{ "job": "backup", "presence": "present", "variables": variables }]), installed)
    }

    pub(crate) fn jobs(run: &str, mut desired: Value) -> Jobs {
        let number = |default: Value| json!({ "default": default, "notation": "number" });
        for job in desired.as_array_mut().unwrap() {
            job["definitions"] = json!({
                "etcd_backup_keep": number(24.into()),
                "etcd_backup_keep_days": number(Value::Null),
                "etcd_backup_timeout": number(600.into()),
                "etcd_backup_window": number(300.into()),
                "etcd_backup_copy_to": { "default": [], "notation": "plain" },
                "etcd_backup_schedule": { "default": "hourly", "notation": "plain" },
                "etcd_recording_keep": { "default": "7d", "notation": "window" },
            });
        }
        let member = json!({
            "member": "new", "endpoints": ["https://new:2379"], "ca_cert": "a", "client_cert": "b", "client_key": "c",
            "authentication": true, "etcd": "etcd", "data_dir": "/data", "learners": [],
        });
        let jobs =
            json!({ "cluster": "etcd", "member": member, "desired": desired, "run": run, "foreign_files": "refuse" });
        serde_json::from_value(jobs).unwrap()
    }

    fn first(run: &str, desired: Value, installed: &str) -> Settings {
        let jobs = jobs(run, desired);
        let files =
            [(Job::Backup.settings_file(), installed.into()), (Job::Backup.unit_file(), "OnCalendar=daily\n".into())];
        Settings::of(&jobs, &jobs.desired[0], &InstalledJobs(files.into()), false)
    }

    #[test]
    fn every_run_keeps_the_values_that_the_inventory_lacks() {
        let installed =
            r#"{"member": "old", "keep": "100", "timeout": "600", "keep_days": "", "copy_to": ["/mnt"], "window": 5}"#;
        let kept = backup("cluster", json!({ "etcd_backup_window": 9 }), installed);
        assert_eq!(
            json!(["member", "keep", "copy_to", "window"].map(|key| &kept.keys[key])),
            json!(["new", 100, ["/mnt"], 9])
        );
        assert_eq!(kept.changed, ["etcd_backup_window"]);
        assert_eq!(
            kept.unlisted,
            ["etcd_backup_keep: 100", r#"etcd_backup_copy_to: ["/mnt"]"#, r#"etcd_backup_schedule: "daily""#]
        );
        let own = backup("own_role", json!({ "etcd_backup_window": 9 }), installed);
        assert_eq!((own.keys, own.schedule, own.changed), (kept.keys, kept.schedule, kept.changed));
    }

    #[test]
    fn the_inventory_can_name_a_default_and_clear_a_setting() {
        let installed = r#"{"keep": 100, "keep_days": 30, "copy_to": ["/mnt"]}"#;
        let variables = json!({ "etcd_backup_keep": 24, "etcd_backup_keep_days": null, "etcd_backup_copy_to": [] });
        let keys = backup("own_role", variables, installed).keys;
        assert_eq!(json!([keys["keep"], keys["keep_days"], keys["copy_to"]]), json!([24, "", []]));
    }

    fn recording(presence: &str, variables: Value, installed: &str) -> Settings {
        let backup = json!({ "job": "backup", "presence": "present", "variables": {} });
        let recorder = json!({ "job": "recorder", "presence": presence, "variables": variables });
        first("cluster", json!([backup, recorder]), installed)
    }

    #[test]
    fn only_a_recorder_with_another_window_adds_a_key() {
        let (without, window) = (backup("cluster", json!({}), "{}").keys, json!({ "etcd_recording_keep": "36h" }));
        let installed = r#"{"recording_keep": 7200}"#;
        assert_eq!(recording("present", json!({}), "{}").keys, without);
        assert_eq!(recording("as_installed", window.clone(), "{}").keys, without);
        assert_eq!(recording("absent", window.clone(), installed).keys, without);
        assert_eq!(recording("present", json!({}), installed).keys["recording_keep"], 7200);
        let changed = recording("present", window, "{}");
        assert_eq!(changed.keys["recording_keep"], 36 * 3600);
        assert_eq!(changed.changed, ["etcd_recording_keep"]);
    }

    #[test]
    fn the_settings_of_all_releases_stay() {
        let files = etcd_releases::written("etc/etcd/backup.json").unwrap();
        assert!(files.len() >= 3);
        for text in files.iter().map(|file| std::fs::read_to_string(file).unwrap()) {
            let (before, after): (Value, _) =
                (serde_json::from_str(&text).unwrap(), backup("cluster", json!({}), &text));
            for key in ["dir", "keep", "copy_to", "timeout", "window", "user"] {
                assert_eq!(after.keys[key], before[key], "{key}");
            }
            assert_eq!(json!([after.keys["metrics_dir"], after.schedule]), json!(["/var/lib/metrics", "daily"]));
        }
    }
}
