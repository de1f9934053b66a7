//! The table of jobs. All code that installs, compares, reports or removes a job reads it.

use crate::autopilot::AUTOPILOT_STATUS;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// A service of the collection that runs on each member, at times or always.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Job {
    /// `etcd-backup.timer`.
    Backup,
    /// `etcd-drill.timer`.
    Drill,
    /// `etcd-recorder.service`.
    Recorder,
    /// `etcd-autopilot.timer`.
    Autopilot,
}

/// What starts the service of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activation {
    /// A timer. The job's base installs the service, so that it can be started by hand.
    Timer {
        /// The template of the timer.
        template: &'static str,
        /// The variable with its `OnCalendar`. `None` if the template has one.
        schedule: Option<&'static str>,
    },
    /// The service is enabled itself, and runs all the time.
    Service,
}

/// The role that installs a job, besides role `etcd`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobRole {
    /// `etcd_backup`.
    Backup,
    /// `etcd_monitor`.
    Monitor,
}

/// A row of the table.
#[derive(Debug)]
pub struct JobSpec {
    /// The name of its units, without `etcd-` and their type.
    pub name: &'static str,
    /// What messages call one of its runs, or the job if it runs all the time.
    pub noun: &'static str,
    /// Its role.
    pub role: JobRole,
    /// Whether a run of that role installs it although the inventory does not name it.
    pub comes_with_role: bool,
    /// Whether the members that we have set up get it although the inventory does not name it.
    pub is_default: bool,
    /// The variables that ask for it. `false` in the first one removes it.
    pub named_by: &'static [&'static str],
    /// The job whose settings it reads: itself, or an earlier one.
    pub base: Job,
    /// The keys of its settings that have the value of a variable, with that variable. In the settings of another
    /// job, a key is left out while it has the default.
    pub variables: &'static [(&'static str, &'static str)],
    /// The keys that describe the member, besides those of the connection.
    pub of_member: &'static [&'static str],
    /// The other keys, as a JSON object.
    pub constants: &'static str,
    /// The keys by which its settings are recognized as ours.
    pub mark: &'static [&'static str],
    /// The files in which it keeps its results.
    pub records: &'static [&'static str],
    /// The file that it writes in `metrics_dir`.
    pub metrics: &'static str,
    /// The template of its service, which gets the settings.
    pub service: &'static str,
    /// What starts that.
    pub activation: Activation,
}

const METRICS_DIR: (&str, &str) = ("metrics_dir", "etcd_backup_metrics_dir");

const BACKUP: JobSpec = JobSpec {
    name: "backup",
    noun: "backup",
    role: JobRole::Backup,
    comes_with_role: true,
    is_default: true,
    named_by: &["etcd_backup_schedule", "etcd_backup_copy_to", "etcd_drill_schedule", "etcd_recording"],
    base: Job::Backup,
    variables: &[
        ("dir", "etcd_backup_dir"),
        ("keep", "etcd_backup_keep"),
        ("keep_days", "etcd_backup_keep_days"),
        ("copy_to", "etcd_backup_copy_to"),
        ("timeout", "etcd_backup_timeout"),
        ("window", "etcd_backup_window"),
        METRICS_DIR,
    ],
    of_member: &["etcd", "user"],
    constants: r#"{"login_user": "root", "password_file": "/etc/etcd/etcd.pass", "status_dir": "/var/lib/etcd-backup"}"#,
    mark: &["cluster", "member", "password_file"],
    records: &["/var/lib/etcd-backup/status.json"],
    metrics: "etcd_backup.prom",
    service: include_str!("../templates/etcd-backup.service.j2"),
    activation: Activation::Timer {
        template: include_str!("../templates/etcd-backup.timer.j2"),
        schedule: Some("etcd_backup_schedule"),
    },
};

const DRILL: JobSpec = JobSpec {
    name: "drill",
    noun: "restore drill",
    comes_with_role: false,
    named_by: &["etcd_drill_schedule"],
    variables: &[],
    records: &[
        "/var/lib/etcd-backup/drill.json",
        "/var/lib/etcd-backup/chosen-drill.json",
        "/var/lib/etcd-backup/drilled-copies.json",
    ],
    metrics: "etcd_drill.prom",
    service: include_str!("../templates/etcd-drill.service.j2"),
    activation: Activation::Timer {
        template: include_str!("../templates/etcd-drill.timer.j2"),
        schedule: Some("etcd_drill_schedule"),
    },
    ..BACKUP
};

const RECORDER: JobSpec = JobSpec {
    name: "recorder",
    noun: "recorder",
    comes_with_role: false,
    is_default: false,
    named_by: &["etcd_recording"],
    variables: &[("recording_keep", "etcd_recording_keep")],
    records: &["/var/lib/etcd-backup/recorder.json"],
    metrics: "etcd_recorder.prom",
    service: include_str!("../templates/etcd-recorder.service.j2"),
    activation: Activation::Service,
    ..BACKUP
};

const AUTOPILOT: JobSpec = JobSpec {
    name: "autopilot",
    noun: "run of the autopilot",
    role: JobRole::Monitor,
    comes_with_role: true,
    is_default: true,
    named_by: &["etcd_autopilot", "etcd_monitoring", "etcd_defrag_schedule"],
    base: Job::Autopilot,
    variables: &[
        ("mode", "etcd_autopilot"),
        ("hash_interval", "etcd_monitor_hash_interval"),
        ("exports", "etcd_monitoring"),
        ("defrag_schedule", "etcd_defrag_schedule"),
        ("unused_above", "etcd_defrag_percent"),
        ("unused_bytes", "etcd_defrag_megabytes"),
        METRICS_DIR,
    ],
    of_member: &["cert_file", "authentication", "etcd", "data_dir", "wal_dir", "learners"],
    constants: r#"{"password_file": "/etc/etcd/etcd.pass", "status_dir": "/var/lib/etcd-autopilot"}"#,
    mark: &["member", "mode", "hash_interval"],
    records: &[AUTOPILOT_STATUS, "/var/lib/etcd-autopilot/memory.json", "/var/lib/etcd-autopilot/tasks.lock"],
    metrics: "etcd_status.prom",
    service: include_str!("../templates/etcd-autopilot.service.j2"),
    activation: Activation::Timer { template: include_str!("../templates/etcd-autopilot.timer.j2"), schedule: None },
};

impl Job {
    /// All jobs, in the order in which they are installed.
    pub const ALL: [Self; 4] = [Self::Backup, Self::Drill, Self::Recorder, Self::Autopilot];

    /// The key that is false in settings that exist only for another job than their base.
    pub const SCHEDULED: &str = "scheduled";

    /// Its row.
    #[must_use]
    pub fn spec(self) -> &'static JobSpec {
        match self {
            Self::Backup => &BACKUP,
            Self::Drill => &DRILL,
            Self::Recorder => &RECORDER,
            Self::Autopilot => &AUTOPILOT,
        }
    }

    /// Whether it has settings of its own.
    #[must_use]
    pub fn is_base(self) -> bool {
        self.spec().base == self
    }

    /// Whether it runs all the time.
    #[must_use]
    pub fn is_service(self) -> bool {
        self.spec().activation == Activation::Service
    }

    /// The job with which its service, its results and its metrics come and go.
    #[must_use]
    pub fn owner(self) -> Self {
        if self.is_service() { self } else { self.spec().base }
    }

    /// The jobs of which it is the [`Self::owner`].
    pub fn owned(self) -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(move |job| job.owner() == self)
    }

    /// The variable with its `OnCalendar`.
    #[must_use]
    pub fn schedule(self) -> Option<&'static str> {
        match self.spec().activation {
            Activation::Timer { schedule, .. } => schedule,
            Activation::Service => None,
        }
    }

    /// What messages call it.
    #[must_use]
    pub fn title(self) -> String {
        match self {
            Self::Recorder | Self::Autopilot => format!("the {}", self.spec().name),
            _ => format!("the scheduled {}", self.spec().noun),
        }
    }

    /// Whether a host with these files has it, or had it.
    #[must_use]
    pub fn is_among(self, files: &BTreeMap<PathBuf, String>) -> bool {
        let is_lent = |text: &String| {
            serde_json::from_str(text).is_ok_and(|keys: serde_json::Value| keys[Self::SCHEDULED] == false)
        };
        let has_settings = self.is_base() && files.get(&self.settings_file()).is_some_and(|text| !is_lent(text));
        has_settings || files.contains_key(&self.unit_file())
    }

    /// All variables that shape it.
    pub fn variables(self) -> impl Iterator<Item = &'static str> {
        self.spec().named_by.iter().take(1).copied().chain(self.spec().variables.iter().map(|(_, name)| *name))
    }

    /// The name of its service.
    #[must_use]
    pub fn service(self) -> String {
        format!("etcd-{}.service", self.spec().name)
    }

    /// The name of the unit that is enabled: its timer, or without one its service.
    #[must_use]
    pub fn unit(self) -> String {
        if self.is_service() { self.service() } else { format!("etcd-{}.timer", self.spec().name) }
    }

    /// The template of [`Self::unit`].
    #[must_use]
    pub fn template(self) -> &'static str {
        match self.spec().activation {
            Activation::Timer { template, .. } => template,
            Activation::Service => self.spec().service,
        }
    }

    /// The file of its service.
    #[must_use]
    pub fn service_file(self) -> PathBuf {
        format!("/etc/systemd/system/{}", self.service()).into()
    }

    /// The file of [`Self::unit`].
    #[must_use]
    pub fn unit_file(self) -> PathBuf {
        self.service_file().with_file_name(self.unit())
    }

    /// The file with its settings.
    #[must_use]
    pub fn settings_file(self) -> PathBuf {
        format!("/etc/etcd/{}.json", self.spec().base.spec().name).into()
    }
}
