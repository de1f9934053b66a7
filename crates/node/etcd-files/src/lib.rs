//! Writes everything that etcd reads on a host.
//!
//! It checks all options ([`desired`], [`params`]), compares them with the files on the host ([`disk`], [`plan`]), and
//! applies the changes together ([`apply`]): all new files are written under temporary names before the first one is
//! renamed.
//!
//! The unit and the scripts of a member are in `templates/`. This crate must not restart etcd.

/// Applies the steps of a plan.
mod apply;
/// Checks the cipher suites.
#[doc(hidden)] // Public for tests/live.
pub mod ciphers;
/// The content of files.
mod content;
/// Finds contradictions in a configuration.
mod contradictions;
/// The desired configuration, checked and serialized.
mod desired;
/// The files and directories on the host.
mod disk;
/// Protects the files of others.
mod foreign;
/// Compares `initial-cluster` with the member's own name and URLs.
mod members;
/// Merges keys into the existing configuration.
mod merge;
/// The options, converted to the desired state.
mod params;
/// Plans the steps from the current state to the desired one.
mod plan;
/// Determines the version of etcd that will read the configuration.
mod release;
/// Plans the removal of files and directories.
mod removal;
/// The module's result and diffs.
mod report;
/// The sandbox of etcd's unit.
mod sandbox;
/// The steps of a plan.
mod steps;
pub mod templates;
#[cfg(test)]
mod tests;
/// Tests a configuration with etcd before it replaces the current one.
#[doc(hidden)] // Public for tests/live.
pub mod trial;
/// The timers among the files.
mod units;
/// URLs in the format that etcd accepts.
mod url;
/// Values in a configuration.
mod values;

pub use params::FilesRequest;
pub use report::FilesReport;

use crate::desired::Desired;
use crate::disk::Disk;
use crate::foreign::Foreign;
use crate::params::{DesiredPaths, Findings};
use crate::steps::Step;
use etcd_errors::{Failure, Fault};
use etcd_facts::{Context, Object, Outcome, Policy, Preview};
use etcd_os::systemd::systemctl;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: FilesRequest, context: &Context) -> Result<Outcome<FilesReport>, Failure> {
    let certificate = params.certificate.take();
    let mut outcome = params.prepare(context)?.apply(context)?;
    let Some(certificate) = certificate else { return Ok(outcome) };
    let request =
        etcd_pki::run(certificate.into(), context).map_err(|failure| failure.with("changed", outcome.changed))?;
    outcome.values.certificate = Some(outcome.add(request));
    Ok(outcome)
}

/// Sets keys in a configuration file, which keeps its owner and permissions.
///
/// # Errors
///
/// Why it cannot be written.
pub fn set_keys(config_file: &Path, keys: Object, etcd_binary: &str) -> Result<Outcome<FilesReport>, Failure> {
    let file = config_file.metadata().map_err(|error| Failure::io(format!("read {}", config_file.display()), error))?;
    let params = FilesRequest {
        config_file: config_file.into(),
        config: Some(keys),
        merge: true,
        owner: file.uid().to_string(),
        group: file.gid().to_string(),
        mode: format!("0{:o}", file.mode() & 0o777).into(),
        etcd_binary: etcd_binary.into(),
        foreign_files: Policy::Replace,
        ..FilesRequest::default()
    };
    run(params, &Context::default())
}

/// Checks the `OnCalendar` expression in a variable, unless it is empty.
///
/// # Errors
///
/// Why systemd rejects it.
pub fn check_schedule(variable: &str, schedule: &str) -> Result<(), Failure> {
    let problems = units::unreadable(&[(variable.to_owned(), schedule.to_owned())].into());
    Findings { problems, ..Findings::default() }.into_warnings().map(drop)
}

/// Changes that have passed all checks.
pub struct Prepared {
    params: FilesRequest,
    comparison: Comparison,
    timers: units::UnitPlan,
}

impl FilesRequest {
    /// Checks it, and compares it with the host.
    pub fn prepare(self, context: &Context) -> Result<Prepared, Failure> {
        let mut comparison = compare(&self, context, false)?;
        if self.foreign_files != Policy::Replace && !self.units.is_empty() {
            foreign::refuse_exposed(&comparison.wanted)?;
        }
        if let Some((desired, _)) = comparison.config() {
            match trial::run(&desired.config, &comparison.restart_keys(), &self.etcd_binary) {
                Ok(untried) => comparison.warnings.extend(untried),
                Err(failure) => return Err(Failure { warnings: comparison.warnings, ..failure }),
            }
        }
        let Comparison { wanted, steps, foreign, .. } = &comparison;
        let own_units: Vec<String> = self.units.iter().filter(|unit| !foreign.has_unit(unit)).cloned().collect();
        let timers = units::plan(&own_units, &wanted.files, steps, etcd_os::systemd::show_all)?;
        Ok(Prepared { params: self, comparison, timers })
    }
}

impl Prepared {
    /// The paths that change or, without any, the timers whose state does.
    #[must_use]
    pub fn changes(&self) -> Vec<String> {
        if self.comparison.steps.is_empty() && !self.timers.descriptions().is_empty() {
            return self.params.units.iter().map(|unit| format!("the state of {unit}")).collect();
        }
        self.comparison.steps.iter().map(|step| step.path().display().to_string()).collect()
    }

    /// Makes them, except in check mode.
    pub fn apply(self, context: &Context) -> Result<Outcome<FilesReport>, Failure> {
        let written = self.write(context)?;
        WrittenFiles::reload([&written])?;
        written.start()
    }

    /// Changes the files, except in check mode. A reload of systemd takes longer than that, so several sets can share one.
    pub fn write(self, context: &Context) -> Result<WrittenFiles, Failure> {
        let Self { params, comparison, timers } = self;
        let mut backups = apply::Backups::new();
        if !context.check_mode {
            timers.before(systemctl)?;
            backups = apply::apply(&comparison.steps)?;
        }
        let mut outcome = comparison.outcome(&backups);
        let actions = timers.descriptions();
        outcome.changed |= !actions.is_empty();
        outcome.values.actions = (!params.units.is_empty()).then_some(actions);
        outcome.warnings = [comparison.warnings.clone(), comparison.foreign.warnings(&backups)].concat();
        let timers = if context.check_mode { units::UnitPlan::default() } else { timers };
        timers.unload(systemctl).map_err(after_change)?;
        if !params.restarts_follow {
            outcome.warnings.extend(comparison.pending());
        }
        Ok(WrittenFiles { outcome, timers })
    }
}

/// Files that are written, and whose units have yet to be loaded and started.
pub struct WrittenFiles {
    /// What has changed so far.
    pub outcome: Outcome<FilesReport>,
    timers: units::UnitPlan,
}

impl WrittenFiles {
    /// Enables the units of all these, and has systemd read its files again if one of them needs that.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the message of systemctl.
    pub fn reload<'a>(all: impl IntoIterator<Item = &'a Self>) -> Result<(), Failure> {
        let plans = Vec::from_iter(all.into_iter().map(|written| &written.timers));
        units::UnitPlan::load(&plans, systemctl).map_err(after_change)
    }

    /// Starts the units after [`Self::reload`], and returns all changes.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the message of systemctl.
    pub fn start(self) -> Result<Outcome<FilesReport>, Failure> {
        self.timers.start(systemctl).map_err(after_change)?;
        Ok(self.outcome)
    }
}

fn after_change(failure: Failure) -> Failure {
    failure.with("changed", true)
}

/// The changes that the module would make to the configuration and the files. No configuration is tested, and nothing is
/// planned for `units`. An `initial-cluster-token` without a value stands for the one in the file. The name that the file
/// requires of peers is kept too, because the planner decides about it. The keys that change come second. `None` if the module would
/// fail.
#[must_use]
pub fn changes(mut params: FilesRequest) -> Option<(Preview, Vec<String>)> {
    params.keep_token();
    if let (Some(config), Ok(present)) = (&mut params.config, std::fs::read_to_string(&params.config_file)) {
        etcd_config::peers::keep(config, &etcd_config::file::parse(&present).unwrap_or_default());
    }
    let context = Context { check_mode: true, ..Context::default() };
    let comparison = compare(&params, &context, true).ok()?;
    let (config, keys) = (comparison.config().map(|(_, file)| file.path.as_path()), comparison.changed_keys());
    let change = |step: &Step| match step.path() {
        path if Some(path) == config && !keys.is_empty() => format!("{} ({})", path.display(), keys.join(", ")),
        path => path.display().to_string(),
    };
    Some((Preview { changes: comparison.steps.iter().map(change).collect(), warnings: comparison.warnings }, keys))
}

/// The desired files, those on the host, and the steps from one to the other.
struct Comparison {
    /// The configuration, if there is to be one.
    desired: Option<Desired>,
    wanted: DesiredPaths,
    disk: Disk,
    steps: Vec<Step>,
    foreign: Foreign,
    warnings: Vec<String>,
}

/// Checks the options, and compares them with the host. For a preview, only the paths of the steps have to be right.
fn compare(params: &FilesRequest, context: &Context, is_preview: bool) -> Result<Comparison, Failure> {
    let mut findings = Findings::default();
    let desired = match &params.config {
        Some(given) => Desired::of(given, params, context, &mut findings)?,
        None => None,
    };
    let text = desired.as_ref().map(|desired| desired.text.clone());
    let mut wanted = params.wanted(text, context.check_mode, &mut findings);
    let mut foreign = Foreign::sort_out(&mut wanted, params.foreign_files);
    wanted.files.extend(params.reserved.iter().filter_map(|path| foreign.reserve(path, params.foreign_files)));
    foreign.refuse()?;
    sandbox::fill(&mut wanted.files, desired.as_ref().map(|desired| &desired.config), &params.etcd_binary, is_preview);
    findings.problems.extend(units::unreadable(&params.schedules));
    let mut disk = Disk::observe(&wanted);
    foreign.unlink(&wanted, &mut disk);
    let plan = plan::plan(&wanted, &disk);
    findings.host.extend(plan.problems);
    let missing = if context.check_mode { &mut findings.warnings } else { &mut findings.host };
    missing.extend(plan.missing);
    findings.warnings.extend(plan.kept);
    Ok(Comparison { desired, wanted, disk, steps: plan.steps, foreign, warnings: findings.into_warnings()? })
}

impl Findings {
    /// Returns the warnings, or a failure if there are problems.
    fn into_warnings(self) -> Result<Vec<String>, Failure> {
        let kind = if self.problems.is_empty() { Fault::Io } else { Fault::InvalidOption };
        let problems: Vec<String> = self.problems.into_iter().chain(self.host).collect();
        if problems.is_empty() {
            return Ok(self.warnings);
        }
        let keys = self.extra_keys.join(", ");
        let next = if keys.is_empty() { keys } else { format!("; correct {keys} in etcd_config_extra") };
        let failure = Failure::new(kind, format!("nothing was written: {}{next}", problems.join("; ")));
        Err(Failure { warnings: self.warnings, ..failure }.with_problems(problems))
    }
}
