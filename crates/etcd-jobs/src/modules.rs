//! The work of the modules `etcd_jobs` and `etcd_metrics`.

use crate::installed::Installed;
use crate::plan::{Host, Plan, compare};
use crate::{node_exporter, recorder};
use ansible_protocol::{Context, Failure, Kind, Object, Opt, Outcome};
use etcd_facts::{DesiredJob, Job, JobMember, JobRun, Jobs, Place, Policy, Presence};
use etcd_host::facts::{self, Wanted};
use etcd_host::{mark, systemd};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::path::Path;

/// The option with the keys for object stores.
pub const CREDENTIALS: Opt =
    Opt::new("credentials", Kind::Str, &["For O(jobs): C(etcd_backup_credentials) as JSON."]).no_log();

/// The parameters of `etcd_jobs`, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the module documents its options")]
pub enum Params {
    Present {
        jobs: Box<Jobs>,
        inherited: Installed,
        credentials: Option<SecretString>,
        root_password: Option<SecretString>,
    },
    Absent {},
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let Params::Present { jobs, inherited, credentials, root_password } = params else {
        return remove(&Job::ALL, context);
    };
    let host = Host {
        has_other_installer: observe(&jobs.member)?.has_other_installer(),
        root_password: root_password.as_ref().map(ExposeSecret::expose_secret),
        credentials: credentials.as_ref().map(ExposeSecret::expose_secret),
        inherited,
    };
    let mut plans = compare(&jobs, &host);
    if jobs.run == JobRun::OwnRole {
        // A refusal comes before the first write.
        plans.sort_by_key(|(_, plan)| plan.is_ok());
    }
    let (mut outcome, mut left) = (Outcome::new(false), Vec::new());
    for (job, plan) in plans {
        let Err(failure) = plan.and_then(|plan| apply(&jobs, job, plan, context, &mut outcome)) else { continue };
        outcome.changed |= failure.details.get("changed").is_some_and(|changed| changed == true);
        if jobs.run == JobRun::OwnRole {
            return Err(failure.with("changed", outcome.changed));
        }
        outcome.warn(format!(
            "{} of {} is not as the inventory has it: {}",
            job.title(),
            jobs.member.member,
            failure.cause.unwrap_or(failure.msg)
        ));
        left.push(job);
    }
    Ok(outcome.with("left", left))
}

fn apply(jobs: &Jobs, job: Job, plan: Plan, context: &Context, outcome: &mut Outcome) -> Result<(), Failure> {
    let is_named = jobs.desired.iter().any(|desired| desired.job == job && desired.presence == Presence::Present);
    let exported = plan.metrics().filter(|_| job == Job::Metrics && is_named);
    let recording = plan.status_dir().filter(|_| job == Job::Recorder && !context.check_mode);
    let settings = std::fs::read(job.settings_file()).ok();
    let applied = plan.apply(context)?;
    let has_changed = applied.changed;
    outcome.add(applied);
    if settings != std::fs::read(job.settings_file()).ok() {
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
    outcome.values.insert("path".into(), file.to_string_lossy().into());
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
    let processes = observe(member)?.processes;
    Ok(processes.known().is_some_and(|all| all.iter().any(|process| process.place == Place::Here)))
}

fn remove(jobs: &[Job], context: &Context) -> Result<Outcome, Failure> {
    let (installed, mut outcome) = (Installed::read(), Outcome::new(false));
    for job in jobs.iter().rev() {
        outcome.add(Plan::removal(*job, &installed, job.is_base())?.apply(context)?);
    }
    Ok(outcome)
}

fn observe(member: &JobMember) -> Result<etcd_facts::Host, Failure> {
    let paths = Wanted {
        data_dir: &member.data_dir,
        wal_dir: member.wal_dir.as_deref(),
        config_file: Path::new("/etc/etcd/etcd.conf"),
        runtime_dir: Path::new("/run/etcd"),
    };
    Ok(facts::observe(&paths, &systemd::show("etcd")?, etcd_supervisor::of_data(paths.data_dir).supervised()))
}

/// The parameters of `etcd_metrics`, which manages one of the jobs.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the module documents its options")]
pub enum MetricsParams {
    Present {
        member: Object,
        metrics_dir: Option<String>,
        node_exporter: Option<String>,
        root_password: SecretString,
        foreign_files: Policy,
    },
    Absent {},
}

/// Its option `member`.
#[derive(Deserialize)]
struct Exported {
    cluster: String,
    hash_interval: u64,
    #[serde(flatten)]
    member: JobMember,
}

/// Like [`run`].
///
/// # Errors
///
/// The failure to report.
pub fn run_metrics(params: MetricsParams, context: &Context) -> Result<Outcome, Failure> {
    let MetricsParams::Present { member, metrics_dir, node_exporter, root_password, foreign_files } = params else {
        return remove(&[Job::Metrics], context);
    };
    let Exported { cluster, hash_interval, member } = serde_json::from_value(member.into())
        .map_err(|error| Failure::invalid_option(format!("member is invalid: {error}")))?;
    let variables = Object::from_iter([
        ("etcd_monitor_hash_interval".into(), hash_interval.into()),
        ("etcd_backup_metrics_dir".into(), metrics_dir.into()),
    ]);
    let desired = vec![DesiredJob { job: Job::Metrics, presence: Presence::Present, variables, invalid: None }];
    let jobs = Box::new(Jobs { cluster, member, desired, run: JobRun::OwnRole, foreign_files, node_exporter });
    let (inherited, root_password) = (Installed::default(), Some(root_password));
    run(Params::Present { jobs, inherited, credentials: None, root_password }, context)
}
