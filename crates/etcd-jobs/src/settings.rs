//! The settings and the schedule of a job, from its variables and from what is installed. Pure.

use crate::installed::Installed;
use ansible_protocol::{Kind, Object};
use etcd_facts::{DesiredJob, Job, JobRun, Jobs};
use etcd_variables::{Unit, named, value_or_default};
use serde_json::Value;
use std::path::PathBuf;

const MEGABYTE: u64 = 1_000_000;

/// What a job runs with.
#[derive(Debug, Default)]
pub(crate) struct Settings {
    /// The content of its file.
    pub keys: Object,
    /// Empty if the template has one.
    pub schedule: String,
    /// The variables whose installed value changes.
    pub changed: Vec<String>,
    /// The installed values that stay, although they are not the defaults.
    pub unlisted: Vec<String>,
}

impl Settings {
    pub(crate) fn of(jobs: &Jobs, desired: &DesiredJob, installed: &Installed, has_other_installer: bool) -> Self {
        let (job, mut settings) = (desired.job, Self::default());
        let present = installed.settings(job).unwrap_or_default();
        settings.keys = serde_json::from_str(job.spec().constants).unwrap_or_default();
        settings.keys.insert("cluster".into(), jobs.cluster.clone().into());
        settings.keys.extend(jobs.member.keys(job, has_other_installer));
        for (key, name) in job.spec().variables {
            let value =
                settings.choose(jobs.run, desired, name, present.get(*key).map(|value| as_variable(name, value)));
            settings.keys.insert((*key).to_owned(), as_key(name, value));
        }
        if let Some(name) = job.spec().schedule {
            let schedule = settings.choose(jobs.run, desired, name, installed.schedule(job).map(Value::from));
            settings.schedule = schedule.as_str().unwrap_or_default().to_owned();
        }
        settings.keys.sort_keys();
        settings
    }

    /// The value of a variable, by the rules of [`JobRun`].
    fn choose(&mut self, run: JobRun, desired: &DesiredJob, name: &str, installed: Option<Value>) -> Value {
        let value = value_or_default(&desired.variables, name);
        let Some(installed) = installed.filter(|installed| *installed != value) else { return value };
        if run == JobRun::OwnRole || desired.variables.contains_key(name) {
            self.changed.push(name.to_owned());
            return value;
        }
        // Without the variable, that job has the directory of node_exporter.
        if (desired.job, name) != (Job::Metrics, "etcd_backup_metrics_dir") {
            self.unlisted.push(format!("{name}: {installed}"));
        }
        installed
    }
}

/// The path in a key, unless that is empty.
pub(crate) fn path(keys: &Object, key: &str) -> Option<PathBuf> {
    keys.get(key)?.as_str().filter(|path| !path.is_empty()).map(PathBuf::from)
}

/// Settings count bytes.
fn scale(name: &str) -> u64 {
    if named(name).is_some_and(|variable| variable.unit == Some(Unit::Megabytes)) { MEGABYTE } else { 1 }
}

/// An empty string stands for an unset key.
fn as_key(name: &str, value: Value) -> Value {
    match value.as_u64() {
        Some(number) => number.saturating_mul(scale(name)).into(),
        None if value.is_null() => "".into(),
        None => value,
    }
}

/// With ansible-core up to 2.18, earlier releases wrote numbers as strings.
fn as_variable(name: &str, value: &Value) -> Value {
    let is_number = named(name).is_some_and(|variable| variable.option.kind == Kind::Int);
    match value.as_u64().or_else(|| value.as_str()?.parse().ok()).filter(|_| is_number) {
        Some(number) => (number / scale(name)).into(),
        None if value == "" => Value::Null,
        None => value.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn backup(run: &str, variables: Value, installed: &str) -> Settings {
        let member = json!({
            "member": "new", "endpoints": ["https://new:2379"], "ca_cert": "a", "client_cert": "b", "client_key": "c",
            "authentication": true, "etcd": "etcd", "data_dir": "/data", "learners": [],
        });
        let desired = json!([{ "job": "backup", "presence": "present", "variables": variables }]);
        let jobs =
            json!({ "cluster": "etcd", "member": member, "desired": desired, "run": run, "foreign_files": "refuse" });
        let jobs: Jobs = serde_json::from_value(jobs).unwrap();
        let files =
            [(Job::Backup.settings_file(), installed.into()), (Job::Backup.timer_file(), "OnCalendar=daily\n".into())];
        Settings::of(&jobs, &jobs.desired[0], &Installed(files.into()), false)
    }

    #[test]
    fn only_the_own_role_applies_defaults() {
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
        let reset = backup("own_role", json!({}), installed);
        assert_eq!(
            json!([reset.keys["keep"], reset.keys["copy_to"], reset.schedule, reset.unlisted]),
            json!([24, [], "*-*-* *:17:00 UTC", []])
        );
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
