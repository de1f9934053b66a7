//! Compares each desired job with the host, and applies the result.

use crate::installed::InstalledJobs;
use crate::settings::{Settings, Values};
use crate::{autopilot, backup, earlier, files, node_exporter};
use etcd_errors::{Code, Failure};
use etcd_facts::{Context, DesiredJob, Difference, File, Job, JobRun, Jobs, PASSWORD_FILE, Presence};
use etcd_files::{FilesRequest, Prepared, WrittenFiles};
use etcd_host::mark;
use etcd_os::systemd;
use serde_json::json;
use std::path::PathBuf;

/// What the comparison needs besides the desired jobs.
#[derive(Default)]
pub struct JobHost<'a> {
    /// Whether another installer has set up the member, running or not.
    pub has_other_installer: bool,
    /// The password of root. Role `etcd` writes that of its own members, once the cluster has it.
    pub root_password: Option<&'a str>,
    /// `etcd_backup_credentials` as JSON, unless it is empty.
    pub credentials: Option<&'a str>,
    /// Those of `etcd_notify` and `etcd_heartbeat_url` that are set, as JSON.
    pub receivers: Option<&'a str>,
    /// The files of other members, for a host that joins or has lost some.
    pub inherited: InstalledJobs,
}

/// What a job needs.
pub(crate) struct Plan {
    job: Job,
    /// Its settings. `None` if it is removed.
    pub(crate) values: Option<Values>,
    /// Whether its removal takes the file with the settings along.
    with_settings: bool,
    /// Whether the run shows that it exports the status.
    pub(crate) exports: bool,
    files: Prepared,
    differences: Vec<Difference>,
    warnings: Vec<String>,
}

/// How the jobs of this host differ from the desired ones.
#[must_use]
pub fn differences(jobs: &Jobs, host: &JobHost<'_>) -> Vec<(Job, Difference)> {
    let mut found = Vec::new();
    for (job, plan) in compare(jobs, host) {
        let differences = plan.map_or_else(|failure| vec![blocked(failure, jobs, job)], |plan| plan.differences);
        found.extend(differences.into_iter().map(|difference| (job, difference)));
    }
    found
}

fn blocked(failure: Failure, jobs: &Jobs, job: Job) -> Difference {
    let valid = jobs.desired.iter().find(|desired| desired.job == job && desired.invalid.is_none());
    let installed = InstalledJobs::read();
    // The settings of another member may show that the destination is not new.
    let is_unproven = failure.code == Some(Code::UnencryptedCopies) && installed.settings(job).is_none();
    let lost = valid.and_then(|desired| lost(desired, &installed)).or_else(|| is_unproven.then(|| job.settings_file()));
    // A mask stays.
    let lost = lost.filter(|file| !file.is_symlink());
    Difference::Blocked { cause: failure.cause.unwrap_or(failure.msg), code: failure.code, lost }
}

/// The file without which the values of a job that the inventory does not name are unknown.
fn lost(desired: &DesiredJob, known: &InstalledJobs) -> Option<PathBuf> {
    let job = desired.job;
    let has_settings = !job.spec().variables.is_empty();
    let settings = (has_settings && known.settings(job).is_none()).then(|| job.settings_file());
    let timer = (job.schedule().is_some() && known.schedule(job).is_none()).then(|| job.unit_file());
    settings.or(timer).filter(|_| desired.presence != Presence::Present && known.has(job))
}

/// The plans of the jobs that the host has, or gets. Removals come first, and in reverse, because a timer needs its service.
pub(crate) fn compare(jobs: &Jobs, host: &JobHost<'_>) -> Vec<(Job, Result<Plan, Failure>)> {
    let own = InstalledJobs::read();
    let known = own.or_inherited(&host.inherited);
    let jobs = &known.with_defaults(jobs, host.has_other_installer);
    let mut plans = Vec::new();
    let removed = jobs.desired.iter().rev().filter(|desired| desired.presence == Presence::Absent);
    for job in removed.map(|desired| desired.job) {
        let base = job.spec().base;
        let is_last_reader = job == base || own.has(job) && !own.has(base);
        let plan = Plan::removal(job, &own, is_last_reader && known.writer(jobs, base).is_none());
        plans.push((job, plan.map(|plan| Plan { warnings: Vec::from_iter(ending(jobs, job, &own)), ..plan })));
    }

    for desired in &jobs.desired {
        let lacks_base = plans.iter().any(|(job, plan)| *job == desired.job.spec().base && plan.is_err());
        if known.gets(desired) && !lacks_base {
            plans.push((desired.job, Installation { jobs, desired, host, own: &own, known: &known }.plan()));
        }
    }
    plans
}

/// The warning of a run that removes the recorder.
fn ending(jobs: &Jobs, job: Job, installed: &InstalledJobs) -> Option<String> {
    (job == Job::Recorder && installed.has(job)).then(|| {
        format!(
            "this run removes the recorder of cluster {}, so recovery to a time ends; its files stay: to go on recording, put \
             etcd_recording: true into the inventory, and run it again", jobs.cluster)
    })
}

/// A job that belongs on the host.
struct Installation<'a> {
    jobs: &'a Jobs,
    desired: &'a DesiredJob,
    host: &'a JobHost<'a>,
    own: &'a InstalledJobs,
    /// The host's own files, and the inherited ones that it lacks.
    known: &'a InstalledJobs,
}

impl Installation<'_> {
    fn plan(&self) -> Result<Plan, Failure> {
        let (job, is_named) = (self.desired.job, self.desired.presence == Presence::Present);
        let mut settings = self.settings()?;
        let mut unexported = self.find_metrics_dir(&mut settings).err();
        let files = self.files(&settings)?.prepare(&Context::default())?;
        let (mut differences, mut warnings) = (Vec::new(), Vec::new());
        let changes = files.changes();
        // These checks start programs and ask servers, which a run without changes does not wait for.
        if !changes.is_empty() || self.jobs.run == JobRun::OwnRole {
            if let Some(name) = job.schedule().filter(|name| self.desired.variables.contains_key(*name)) {
                etcd_files::check_schedule(name, &settings.schedule)?;
            }
            if self.has_destinations(&settings)
                && (is_named || !settings.changed.is_empty() || self.host.credentials.is_some())
            {
                backup::check_encryption(&settings.values, self.known)?;
                warnings = backup::check(&settings.values, self.host.credentials, self.jobs.run)?;
            }
            if job == Job::Autopilot {
                if let Some(schedule) = settings.values.defrag_schedule.as_str() {
                    etcd_files::check_schedule("etcd_defrag_schedule", schedule)?;
                }
                if autopilot::is_asked_to_export(self.desired) {
                    unexported = unexported.or_else(|| node_exporter::check(self.jobs).err());
                }
            }
        }

        // Only a run for monitoring leaves a cluster without its autopilot because of node_exporter.
        let exports = autopilot::is_asked_to_export(self.desired) && unexported.is_none();
        match unexported {
            Some(failure) if self.jobs.run == JobRun::OwnRole && autopilot::is_asked_to_export(self.desired) => {
                return Err(failure);
            }
            Some(failure) if self.jobs.run != JobRun::OwnRole => {
                let cause = format!("it exports no metrics: {}", failure.cause.unwrap_or(failure.msg));
                warnings.extend((!changes.is_empty()).then(|| format!("the autopilot is installed, but {cause}")));
                differences.push(Difference::Blocked { cause, code: failure.code, lost: None });
            }
            _ => {}
        }
        if !self.own.has(job) {
            differences.push(Difference::Missing);
        } else if !changes.is_empty() {
            let causes = if settings.changed.is_empty() { changes } else { settings.changed.clone() };
            differences.push(Difference::Outdated(causes));
        }
        if is_named && !settings.unlisted.is_empty() {
            differences.push(Difference::Unlisted(settings.unlisted.clone()));
        }
        Ok(Plan { job, values: Some(settings.values), with_settings: false, exports, files, differences, warnings })
    }

    fn settings(&self) -> Result<Settings, Failure> {
        let job = self.desired.job;
        let mut shaping = self.jobs.desired.iter().filter(|other| [job, job.spec().base].contains(&other.job));
        if let Some(problem) = shaping.find_map(|other| other.invalid.clone()).or_else(|| self.lost()) {
            return Err(Failure::invalid_option(problem));
        }
        let settings = Settings::of(self.jobs, self.desired, self.known, self.host.has_other_installer);
        Ok(Settings { values: Values::of(&settings.keys)?, ..settings })
    }

    /// Without the variable, the status is exported to the directory of node_exporter.
    fn find_metrics_dir(&self, settings: &mut Settings) -> Result<(), Failure> {
        if settings.values.exports && settings.values.metrics_dir.is_none() {
            let directory = node_exporter::directory(self.jobs)?;
            settings.keys["metrics_dir"] = json!(directory);
            settings.values.metrics_dir = Some(directory);
        }
        Ok(())
    }

    /// Why the values of a job that the inventory does not name are unknown.
    fn lost(&self) -> Option<String> {
        Some(format!(
            "{} is missing, masked or damaged, and the inventory does not name the job: set {}; false removes the job",
            lost(self.desired, self.known)?.display(),
            self.desired.job.spec().named_by[0]
        ))
    }

    fn files(&self, settings: &Settings) -> Result<FilesRequest, Failure> {
        let job = self.desired.job;
        let mut set = files::present(job, settings, self.text(settings), self.own)?;
        set.foreign_files = self.jobs.foreign_files;
        // A new host may get its node_exporter later.
        if settings.values.exports || self.host.inherited.has(job) {
            files::add_directory(&mut set, settings.values.metrics_dir.clone(), "0755");
        }
        let mut needed = Vec::new();
        if settings.is_writer && !self.is_configured() {
            needed.push(File::program());
            let password = self.host.root_password.filter(|_| self.host.has_other_installer);
            needed.extend(password.map(|password| File::secret(PASSWORD_FILE, password)));
        }
        if self.has_destinations(settings) {
            needed.extend(backup::credentials(self.host.credentials, settings)?);
        }
        if job == Job::Autopilot {
            needed.extend(autopilot::receivers_file(self.host.receivers)?);
            earlier::remove(&mut set);
        }
        set.files.splice(..0, needed);
        Ok(set)
    }

    fn has_destinations(&self, settings: &Settings) -> bool {
        settings.is_writer && self.desired.job.spec().base == Job::Backup
    }

    fn is_configured(&self) -> bool {
        self.jobs.run == JobRun::Configured && !self.host.has_other_installer
    }

    /// The content of the settings. It stays byte for byte if it has the desired values, or gets them with the member's files.
    fn text(&self, settings: &Settings) -> String {
        let job = self.desired.job;
        let mut present = self.own.settings(job).unwrap_or_default();
        for (key, value) in self.jobs.member.keys(job, false).into_iter().filter(|_| self.is_configured()) {
            present.entry(key).and_modify(|present| *present = value);
        }
        let same = self.own.0.get(&job.settings_file()).filter(|_| present == settings.keys);
        same.cloned().unwrap_or_else(|| format!("{:#}\n", json!(settings.keys)))
    }
}

impl Plan {
    pub(crate) fn removal(job: Job, installed: &InstalledJobs, with_settings: bool) -> Result<Self, Failure> {
        let mut set = files::absent(job, installed, with_settings);
        set.files.splice(..0, (with_settings && job.spec().base == Job::Backup).then(File::no_backup_credentials));
        if job == Job::Autopilot {
            set.files.insert(0, File::no_receivers());
            earlier::remove(&mut set);
        }
        let files = set.prepare(&Context::default())?;
        let differences = Vec::from_iter((!files.changes().is_empty()).then_some(Difference::Obsolete));
        Ok(Self { job, values: None, with_settings, exports: false, files, differences, warnings: Vec::new() })
    }

    /// Writes its files, or stops it and removes them.
    pub(crate) fn write(self, context: &Context) -> Result<WrittenFiles, Failure> {
        let files = if self.values.is_none() && !context.check_mode {
            // Until it ends, a service may write results that the comparison has not seen.
            self.stop()?;
            Self::removal(self.job, &InstalledJobs::read(), self.with_settings)?.files
        } else {
            self.files
        };
        let mut written = files.write(context)?;
        written.outcome.warnings.extend(self.warnings);
        Ok(written)
    }

    fn stop(&self) -> Result<(), Failure> {
        let units =
            self.job.owned().flat_map(|job| [(job.unit(), job.unit_file()), (job.service(), job.service_file())]);
        let mut ours = units.filter(|(_, file)| mark::is_ours(file));
        ours.try_for_each(|(unit, _)| systemd::systemctl(&["stop", &unit]).map(drop))
    }
}
