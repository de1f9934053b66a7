//! The status after a drill, as JSON and as metrics.

use crate::config::Config;
use crate::status::{self, flag, labels, seconds};
use etcd_errors::Failure;
use etcd_facts::Job;
use etcd_facts::backup::{CHOSEN_DRILL, DRILL_STATUS, DRILLED_COPIES, Drill, JobStatus};
use etcd_os::exposition::exposition;
use etcd_os::files;
use std::collections::BTreeMap;

impl status::Record for Drill {
    const JOB: Job = Job::Drill;
    const FILE: &str = DRILL_STATUS;
    const METRICS: fn(&JobStatus<Self>) -> String = metrics;
}

/// The status of the last drill; none if there was no drill, or its file is not valid.
#[must_use]
pub fn drill_status(config: &Config) -> Option<JobStatus<Drill>> {
    status::read(config)
}

/// Records the successful drill of a chosen snapshot, also for the destination that it came from.
///
/// # Errors
///
/// Kind `io`, with the file.
pub(super) fn write_chosen(config: &Config, drilled: &Drill) -> Result<(), Failure> {
    config.write_status(CHOSEN_DRILL, drilled)?;
    // A copy on a mount is named with the host that has read it.
    let mounted = drilled.path.split_once(":/").map(|(_, path)| format!("/{path}")).unwrap_or_default();
    let places = || config.copy_to.iter().map(|destination| &destination.place);
    let place = places().find(|place| place.has(&drilled.path)).or_else(|| places().find(|place| place.has(&mounted)));
    // The recording of a destination is drilled before its snapshot, so the time says that both have passed.
    let is_snapshot = drilled.path.rsplit('/').next().is_some_and(|name| name.contains(".db"));
    let Some(place) = place.filter(|_| is_snapshot || !config.scheduled) else { return Ok(()) };
    let known = config.status_file(DRILLED_COPIES).and_then(|file| files::recorded(&file));
    let mut times: BTreeMap<String, String> = known.unwrap_or_default();
    times.insert(place.to_string(), drilled.finished_at.clone());
    config.write_status(DRILLED_COPIES, &times)
}

/// The status in the format of node_exporter's textfile collector.
fn metrics(status: &JobStatus<Drill>) -> String {
    let last = status.last.as_ref();
    let time = |of: fn(&Drill) -> &str| last.map_or(0, |last| seconds(of(last))).to_string();
    let duration = |of: fn(&Drill) -> f64| last.map_or(0.0, of).to_string();
    let values = [
        (
            "last_success_timestamp_seconds",
            "When a snapshot on this host was last restored without problems.",
            time(|last| &last.finished_at),
        ),
        (
            "last_attempt_timestamp_seconds",
            "When this member last ran a drill.",
            seconds(&status.last_attempt).to_string(),
        ),
        ("last_run_success", "Whether the last drill found no problems.", flag(status.last_run_success)),
        (
            "root_password_fits",
            "Whether root could log in to the scratch server, which is necessary to compare what etcd serves.",
            flag(last.is_none_or(|last| last.root_password_fits)),
        ),
        ("duration_seconds", "How long the last successful drill took.", duration(|last| last.seconds)),
        ("restore_duration_seconds", "How long the restore of the data took.", duration(|last| last.restored_seconds)),
        (
            "snapshot_timestamp_seconds",
            "When the snapshot of the last successful drill was taken.",
            time(|last| &last.taken_at),
        ),
        ("keys", "The number of keys in that snapshot.", last.map_or(0, |last| last.total_keys).to_string()),
        ("revision", "The revision of that snapshot.", last.map_or(0, |last| last.revision).to_string()),
    ];
    let info = [("path", last.map_or("", |last| &last.path)), ("error", status.error.as_deref().unwrap_or_default())];
    exposition("etcd_drill", &labels(status), &values, ("The last successful drill and the last error.", &info))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_of_a_drill() {
        let last = Drill {
            member: "etcd-2".into(),
            path: "/x/a.db".into(),
            taken_at: "2026-01-02T02:04:05Z".into(),
            finished_at: "2026-01-02T03:04:07Z".into(),
            revision: 7,
            total_keys: 3,
            hash: None,
            users: 0,
            roles: 0,
            root_password_fits: true,
            restored_seconds: 0.5,
            served_seconds: 1.0,
            seconds: 1.25,
            recorded_revision: None,
        };
        let status = JobStatus {
            destinations: Vec::new(),
            cluster: "main".into(),
            member: "etcd-2".into(),
            last_attempt: "2026-01-02T03:04:05Z".into(),
            last_run_success: true,
            message: None,
            error: None,
            damaged: false,
            last: Some(last),
        };
        let text = metrics(&status);
        for line in [
            "etcd_drill_last_success_timestamp_seconds{cluster=\"main\",member=\"etcd-2\"} 1767323047\n",
            "etcd_drill_last_run_success{cluster=\"main\",member=\"etcd-2\"} 1\n",
            "etcd_drill_root_password_fits{cluster=\"main\",member=\"etcd-2\"} 1\n",
            "etcd_drill_duration_seconds{cluster=\"main\",member=\"etcd-2\"} 1.25\n",
            "etcd_drill_keys{cluster=\"main\",member=\"etcd-2\"} 3\n",
            "etcd_drill_info{cluster=\"main\",member=\"etcd-2\",path=\"/x/a.db\",error=\"\"} 1\n",
        ] {
            assert!(text.contains(line), "{line}{text}");
        }
    }
}
