//! Each member has the jobs that the inventory names, with its schedules, and those that any other member has. Each installed timer is
//! active, and its service succeeds once the cluster uses it.

use crate::bed::Bed;
use crate::changes::Due;
use crate::inventory::{Cluster, Member};
use anyhow::{Context, Result, bail, ensure};

const UNITS: &str = "/etc/systemd/system";
/// The jobs that members get by default, each with its default schedule and the file with its last result.
const DEFAULTS: [(&str, &str, &str); 2] =
    [("backup", "*-*-* *:17:00 UTC", "status.json"), ("drill", "Sun 04:47 UTC", "drill.json")];

/// `unscheduled` are jobs of the inventory that the last run leaves to `etcd.yml`.
pub(crate) fn check(bed: &Bed, cluster: &Cluster, member: &Member, unscheduled: &[String], due: Due) -> Result<()> {
    let installed = timers(bed, member)?;
    for (job, schedule) in member.jobs().into_iter().filter(|(job, _)| !unscheduled.iter().any(|other| other == job)) {
        let timer = format!("etcd-{job}.timer");
        ensure!(installed.contains(&timer), "it lacks {timer}, which the inventory asks for");
        let Some(schedule) = schedule else { continue };
        let unit = bed.on(&member.host, &["cat", &format!("{UNITS}/{timer}")])?;
        let has_schedule = unit.lines().any(|line| line.strip_prefix("OnCalendar=") == Some(schedule));
        ensure!(has_schedule, "{timer} does not have the inventory's schedule {schedule}:\n{unit}");
    }
    if let Some(schedule) = member.defrag_schedule().filter(|_| !unscheduled.iter().any(|job| job == "defrag")) {
        let settings: serde_json::Value =
            serde_json::from_str(&bed.on(&member.host, &["cat", "/etc/etcd/autopilot.json"])?)?;
        ensure!(settings["defrag_schedule"] == schedule, "the autopilot does not defragment at {schedule}: {settings}");
    }
    for timer in member.jobs_off().iter().map(|job| format!("etcd-{job}.timer")) {
        ensure!(!installed.contains(&timer), "it has {timer}, which the inventory turns off");
    }
    // A playbook also installs its job with the defaults, of which the inventory says nothing.
    for other in &cluster.members {
        for timer in timers(bed, other)? {
            ensure!(installed.contains(&timer), "it lacks {timer}, which {} has", other.name());
        }
    }
    installed.iter().try_for_each(|timer| {
        works(bed, member, timer, Due { jobs: due.jobs && !is_unused_default(bed, cluster, timer), ..due })
    })
}

/// Whether nobody has configured or run a default job. The audit does not run it first, because most scenarios depend on which snapshots
/// exist. The scenario `default` proves these jobs.
fn is_unused_default(bed: &Bed, cluster: &Cluster, timer: &str) -> bool {
    let Some((job, schedule, result)) = DEFAULTS.into_iter().find(|(job, ..)| timer == format!("etcd-{job}.timer"))
    else {
        return false;
    };
    let script =
        format!("grep -qxF 'OnCalendar={schedule}' {UNITS}/{timer} && test ! -e /var/lib/etcd-backup/{result}");
    let is_named = cluster.first().jobs().iter().any(|(named, _)| *named == job);
    !is_named && cluster.members.iter().all(|member| bed.on(&member.host, &["sh", "-c", &script]).is_ok())
}

fn works(bed: &Bed, member: &Member, timer: &str, due: Due) -> Result<()> {
    for question in ["is-enabled", "is-active"] {
        bed.on(&member.host, &["systemctl", question, timer]).with_context(|| format!("{timer} would not fire"))?;
    }
    let service = timer.replace(".timer", ".service");
    if due.jobs && bed.on(&member.host, &["timeout", "180", "systemctl", "start", &service]).is_err() {
        let log = bed.on(&member.host, &["journalctl", "--unit", &service, "--lines=10", "--output=cat"])?;
        bail!("{service} fails:\n{log}");
    }
    Ok(())
}

fn timers(bed: &Bed, member: &Member) -> Result<Vec<String>> {
    let units = bed.on(&member.host, &["ls", UNITS])?;
    Ok(units.lines().filter(|unit| unit.starts_with("etcd") && unit.ends_with(".timer")).map(str::to_owned).collect())
}
