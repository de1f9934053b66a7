//! The status after a run, as JSON and as metrics.

use crate::config::Config;
use crate::settings_file::SettingsFile;
use etcd_errors::Failure;
use etcd_facts::backup::{BACKUP_STATUS, Backup, Copied, JobStatus};
use etcd_facts::{Job, clock};
use etcd_os::exposition::{exposition, family};
use jiff::Timestamp;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// A failed run, with what its status records besides the message.
#[derive(Debug)]
pub(crate) struct Failed {
    pub(crate) failure: Box<Failure>,
    /// Whether the cause is a damaged snapshot.
    pub(crate) damaged: bool,
    /// How each destination has fared, if the run got that far.
    pub(crate) copied: Vec<Copied>,
}

impl From<Failure> for Failed {
    fn from(failure: Failure) -> Self {
        Self { failure: Box::new(failure), damaged: false, copied: Vec::new() }
    }
}

/// The status of the last backup run; none if there was no run, or its file is not valid.
#[must_use]
pub fn backup_status(config: &Config) -> Option<JobStatus<Backup>> {
    read(config)
}

/// The record of a successful backup or drill.
pub(crate) trait Record: Clone + Serialize + DeserializeOwned {
    /// The job that makes it.
    const JOB: Job;
    /// The name of the status file.
    const FILE: &str;
    /// Its status as metrics.
    const METRICS: fn(&JobStatus<Self>) -> String;
}

impl Record for Backup {
    const JOB: Job = Job::Backup;
    const FILE: &str = BACKUP_STATUS;
    const METRICS: fn(&JobStatus<Self>) -> String = metrics;
}

/// Reads a status file; none if there is no such file, or it is not valid.
pub(crate) fn read<T: Record>(settings: &SettingsFile) -> Option<JobStatus<T>> {
    etcd_snapshots::status::read(&settings.status_file(T::FILE)?)
}

/// Writes both files, and returns the final result of the run. `last` is the last successful one.
///
/// # Errors
///
/// The run's own error, and those of writing the files.
pub(crate) fn write<T: Record>(
    settings: &SettingsFile,
    begun: Timestamp,
    said: Result<String, Failed>,
    last: Option<&T>,
    destinations: &[Copied],
) -> Result<String, Failed> {
    let status = |said: &Result<String, Failed>| JobStatus {
        cluster: settings.cluster.clone(),
        member: settings.member.clone(),
        last_attempt: begun.to_string(),
        last_run_success: said.is_ok(),
        message: said.as_ref().ok().cloned(),
        error: said.as_ref().err().map(|failed| failed.failure.msg.clone()),
        damaged: said.as_ref().is_err_and(|failed| failed.damaged),
        last: last.cloned(),
        destinations: destinations.to_vec(),
    };

    // The metrics come first, so that the status can report errors of writing them.
    let measured = settings.write_metrics(T::JOB, &T::METRICS(&status(&said)));
    let said = and_then(said, measured);
    let written = settings.write_status(T::FILE, &status(&said));
    and_then(said, written)
}

/// Reports a run that could not start as a failed one.
///
/// # Errors
///
/// Always: this failure, and those of writing the files.
pub(crate) fn not_started<T: Record>(settings: &SettingsFile, failure: Failure) -> Result<String, Failed> {
    let (last, destinations) = read::<T>(settings).map(|status| (status.last, status.destinations)).unwrap_or_default();
    write(settings, clock::now(), Err(failure.into()), last.as_ref(), &destinations)
}

/// Adds an error of writing to the run's result.
fn and_then(said: Result<String, Failed>, written: Result<(), Failure>) -> Result<String, Failed> {
    let Err(unwritten) = written else { return said };
    Err(match said {
        Ok(said) => unwritten.context(said).into(),
        Err(failed) => Failed { failure: Failure::joined(vec![*failed.failure, unwritten], |_| true).into(), ..failed },
    })
}

/// The status in the format of node_exporter's textfile collector.
fn metrics(status: &JobStatus<Backup>) -> String {
    let last = status.last.as_ref();
    let taken_at = last.map_or(0, |last| seconds(&last.taken_at));
    let verified = last.is_some_and(|last| last.verified) && !status.damaged;
    let values = [
        ("last_success_timestamp_seconds", "When the cluster's last backup was taken.", taken_at.to_string()),
        ("last_attempt_timestamp_seconds", "When this member last ran.", seconds(&status.last_attempt).to_string()),
        ("size_bytes", "The size of the last backup.", last.map_or(0, |last| last.size).to_string()),
        ("revision", "The revision of the last backup.", last.map_or(0, |last| last.revision).to_string()),
        ("verified", "Whether the last backup was verified on its disk.", flag(verified)),
        ("last_run_success", "Whether the last run succeeded.", flag(status.last_run_success)),
    ];
    let info = [
        ("taken_by", last.map_or("", |last| &last.member)),
        ("path", last.map_or("", |last| &last.path)),
        ("error", status.error.as_deref().unwrap_or_default()),
    ];
    let labels = labels(status);
    let copies = status.destinations.iter().map(|copy| (("destination", copy.destination.as_str()), copy));
    let times = copies.clone().map(|(label, copy)| (label, copy.taken_at.as_deref().map_or(0, seconds).to_string()));
    let results = copies.map(|(label, copy)| (label, flag(copy.error.is_none())));
    [
        exposition("etcd_backup", &labels, &values, ("The last backup and the last error.", &info)),
        family(
            "etcd_backup_copy_last_success_timestamp_seconds",
            "When the last snapshot was taken that arrived there.",
            &labels,
            times,
        ),
        family("etcd_backup_copy_last_run_success", "Whether the last run has had no error there.", &labels, results),
    ]
    .concat()
}

/// A boolean as the value of a metric.
pub(crate) fn flag(value: bool) -> String {
    u8::from(value).to_string()
}

/// The labels of all metrics.
pub(crate) fn labels<T>(status: &JobStatus<T>) -> [(&str, &str); 2] {
    [("cluster", &status.cluster), ("member", &status.member)]
}

/// A time of a record, in seconds since 1970; 0 if it is not valid.
pub(crate) fn seconds(time: &str) -> i64 {
    clock::read(time).map_or(0, Timestamp::as_second)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn never_taken() -> JobStatus<Backup> {
        JobStatus {
            destinations: Vec::new(),
            cluster: "main".into(),
            member: "etcd-2".into(),
            last_attempt: "2026-01-02T03:04:05Z".into(),
            last_run_success: false,
            message: None,
            error: None,
            damaged: false,
            last: None,
        }
    }

    #[test]
    fn metrics_are_as_prometheus_reads_them() {
        let last = Backup {
            cluster_version: None,
            cluster: "main".into(),
            cluster_id: "7".into(),
            member: "etcd-1".into(),
            begun_at: String::new(),
            taken_at: "2026-01-02T02:04:05Z".into(),
            finished_at: String::new(),
            path: "/x/a.db".into(),
            size: 4096,
            sha256: String::new(),
            revision: 7,
            verified: true,
            copies: Vec::new(),
            fingerprints: Vec::new(),
            warnings: Vec::new(),
            ended_copies: Vec::new(),
            deleted: Vec::new(),
        };
        let status = JobStatus { error: Some("a \"b\" \\\nc".into()), last: Some(last), ..never_taken() };
        let wanted = r#"# HELP etcd_backup_last_success_timestamp_seconds When the cluster's last backup was taken.
# TYPE etcd_backup_last_success_timestamp_seconds gauge
etcd_backup_last_success_timestamp_seconds{cluster="main",member="etcd-2"} 1767319445
# HELP etcd_backup_last_attempt_timestamp_seconds When this member last ran.
# TYPE etcd_backup_last_attempt_timestamp_seconds gauge
etcd_backup_last_attempt_timestamp_seconds{cluster="main",member="etcd-2"} 1767323045
# HELP etcd_backup_size_bytes The size of the last backup.
# TYPE etcd_backup_size_bytes gauge
etcd_backup_size_bytes{cluster="main",member="etcd-2"} 4096
# HELP etcd_backup_revision The revision of the last backup.
# TYPE etcd_backup_revision gauge
etcd_backup_revision{cluster="main",member="etcd-2"} 7
# HELP etcd_backup_verified Whether the last backup was verified on its disk.
# TYPE etcd_backup_verified gauge
etcd_backup_verified{cluster="main",member="etcd-2"} 1
# HELP etcd_backup_last_run_success Whether the last run succeeded.
# TYPE etcd_backup_last_run_success gauge
etcd_backup_last_run_success{cluster="main",member="etcd-2"} 0
# HELP etcd_backup_info The last backup and the last error.
# TYPE etcd_backup_info gauge
etcd_backup_info{cluster="main",member="etcd-2",taken_by="etcd-1",path="/x/a.db",error="a \"b\" \\\nc"} 1
"#;
        assert_eq!(metrics(&status), wanted);
    }

    #[test]
    fn without_a_backup_its_time_is_zero() {
        let text = metrics(&never_taken());
        assert!(text.contains("etcd_backup_last_success_timestamp_seconds{cluster=\"main\",member=\"etcd-2\"} 0\n"));
        assert!(text.contains("etcd_backup_verified{cluster=\"main\",member=\"etcd-2\"} 0\n"));
    }
}
