//! Installs, updates and removes jobs.

use crate::installed::InstalledJobs;
use crate::plan::{JobHost, Plan, compare};
use crate::{autopilot, node_exporter, recorder};
use etcd_errors::Failure;
use etcd_facts::{Context, Job, JobMember, JobRun, Jobs, Outcome};
use etcd_files::WrittenFiles;
use etcd_host::facts::{self, MemberPaths};
use etcd_host::mark;
use etcd_os::systemd;
use secrecy::{ExposeSecret, SecretString};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The desired jobs, and the secrets that they need.
#[derive(Debug, Deserialize)]
pub struct HostJobsRequest {
    jobs: Box<Jobs>,
    inherited: InstalledJobs,
    credentials: Option<SecretString>,
    receivers: Option<SecretString>,
    root_password: Option<SecretString>,
}

/// What [`apply`] has done.
#[derive(Debug, Default, Serialize)]
pub struct JobsReport {
    /// The file with the status as metrics, if a job exports it.
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<PathBuf>,
    /// The jobs that could not be made as desired.
    left: Vec<Job>,
}

/// Installs, updates and removes jobs or, in check mode, predicts that.
pub fn apply(request: HostJobsRequest, context: &Context) -> Result<Outcome<JobsReport>, Failure> {
    let HostJobsRequest { jobs, inherited, credentials, receivers, root_password } = request;
    let host = JobHost {
        has_other_installer: observe(&jobs.member)?.has_other_installer(),
        root_password: root_password.as_ref().map(ExposeSecret::expose_secret),
        credentials: credentials.as_ref().map(ExposeSecret::expose_secret),
        receivers: receivers.as_ref().map(ExposeSecret::expose_secret),
        inherited,
    };
    let plans = compare(&jobs, &host);
    // A refusal comes before the first write.
    let refusal = plans.iter().find_map(|(_, plan)| plan.as_ref().err());
    if let Some(failure) = refusal.filter(|_| jobs.run == JobRun::OwnRole) {
        return Err(failure.clone().with("changed", false));
    }

    let write = |job, plan| Unstarted::write(job, plan, context);
    let written = Vec::from_iter(plans.into_iter().map(|(job, plan)| (job, plan.and_then(|plan| write(job, plan)))));
    WrittenFiles::reload(written.iter().filter_map(|(_, job)| Some(&job.as_ref().ok()?.files)))?;

    let (mut outcome, mut failures) = (Outcome::of(false, JobsReport::default()), Vec::new());
    for (job, unstarted) in written {
        let Err(failure) = unstarted.and_then(|one| start(&jobs, job, one, context, &mut outcome)) else { continue };
        outcome.changed |= failure.details.get("changed").is_some_and(|changed| changed == true);
        failures.push((job, failure));
    }

    for (job, failure) in failures {
        if jobs.run == JobRun::OwnRole {
            return Err(failure.with("changed", outcome.changed));
        }
        let cause = failure.cause.unwrap_or(failure.msg);
        outcome.warn(format!("{} of {} is not as the inventory has it: {cause}", job.title(), jobs.member.member));
        outcome.values.left.push(job);
    }
    Ok(outcome)
}

/// A job whose files are written.
struct Unstarted {
    files: WrittenFiles,
    has_new_settings: bool,
    /// The file with the status as metrics, if this job exports it.
    exported: Option<PathBuf>,
    /// The directory with the recorder's status, if the task waits for that.
    recording: Option<PathBuf>,
}

impl Unstarted {
    fn write(job: Job, plan: Plan, context: &Context) -> Result<Self, Failure> {
        let values = plan.values.as_ref();
        let exported = values.and_then(|values| Some(values.metrics_dir.as_ref()?.join(job.spec().metrics)));
        let exported = exported.filter(|_| plan.exports);
        let recording = values.filter(|_| job == Job::Recorder && !context.check_mode);
        let recording = recording.and_then(|values| values.status_dir.clone());

        let settings = std::fs::read(job.settings_file()).ok();
        let files = plan.write(context)?;
        Ok(Self { files, has_new_settings: settings != std::fs::read(job.settings_file()).ok(), exported, recording })
    }
}

fn start(
    jobs: &Jobs,
    job: Job,
    unstarted: Unstarted,
    context: &Context,
    outcome: &mut Outcome<JobsReport>,
) -> Result<(), Failure> {
    let Unstarted { files, has_new_settings, exported, recording } = unstarted;
    let started = files.start()?;
    let has_changed = started.changed;
    outcome.add(started);
    if has_new_settings {
        restart_readers(job.spec().base)?;
    }

    if let Some(directory) = recording
        && runs(&jobs.member)?
    {
        match recorder::wait(&jobs.member.member, &directory) {
            Ok(warning) => outcome.warnings.extend(warning),
            Err(failure) if has_changed => return Err(failure),
            // While a recorder is in trouble, the backup that follows is needed most.
            Err(failure) => outcome.warn(failure.msg),
        }
    }
    let Some(file) = exported else { return Ok(()) };
    outcome.values.path = Some(file.clone());
    if context.check_mode { Ok(()) } else { node_exporter::export(jobs, &file) }
}

/// Restarts the services that run with the old settings of a job. They would notice by themselves, but until then
/// their status would not show whether the new ones work.
fn restart_readers(base: Job) -> Result<(), Failure> {
    let readers = Job::ALL.into_iter().filter(|job| job.is_service() && job.spec().base == base);
    let mut installed = readers.filter(|job| mark::is_ours(&job.unit_file()));
    installed.try_for_each(|job| systemd::systemctl(&["try-restart", &job.unit()]).map(drop))
}

/// Whether the member has a process. A host may get its jobs before its member, or while that is down.
fn runs(member: &JobMember) -> Result<bool, Failure> {
    Ok(observe(member)?.process().is_some())
}

/// The member from whose host a test message is sent, and the receivers of the inventory.
#[derive(Debug, Deserialize)]
pub struct TestMessageRequest {
    jobs: Box<Jobs>,
    receivers: Option<SecretString>,
}

/// Sends a test message to the receivers that a run would install. In check mode, it only checks their URLs.
pub fn send_test_message(request: &TestMessageRequest, context: &Context) -> Result<Outcome<()>, Failure> {
    let receivers = autopilot::receivers(request.receivers.as_ref().map(ExposeSecret::expose_secret))?;
    if !context.check_mode {
        receivers.test(&request.jobs.cluster, &request.jobs.member.member)?;
    }
    Ok(Outcome::of(false, ()))
}

/// Removes all jobs or, in check mode, predicts that.
pub fn remove_all(context: &Context) -> Result<Outcome<()>, Failure> {
    let installed = InstalledJobs::read();
    let remove = |job: &Job| Plan::removal(*job, &installed, job.is_base())?.write(context);
    let removed = Job::ALL.iter().rev().map(remove).collect::<Result<Vec<_>, _>>()?;
    WrittenFiles::reload(&removed)?;

    let mut outcome = Outcome::of(false, ());
    for files in removed {
        outcome.add(files.start()?);
    }
    Ok(outcome)
}

fn observe(member: &JobMember) -> Result<etcd_facts::Host, Failure> {
    let paths = MemberPaths {
        data_dir: &member.data_dir,
        wal_dir: member.wal_dir.as_deref(),
        config_file: Path::new("/etc/etcd/etcd.conf"),
        runtime_dir: Path::new("/run/etcd"),
    };
    Ok(facts::observe(&paths, &systemd::show("etcd")?, etcd_host::supervisor::of_data(paths.data_dir).supervised()))
}
