//! What was installed, and the diff.

use crate::release::params::{ReleaseParams, State};
use crate::release::plan::Plan;
use crate::release::steps::Step;
use etcd_facts::{Diff, Outcome};
use serde::Serialize;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The result of installing or removing a release.
#[derive(Debug, Serialize)]
pub struct ReleaseReport {
    actions: Vec<String>,
    release: Installed,
}

/// The installed release.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Installed {
    pub(crate) version: Option<String>,
    /// The directory of an unpacked release.
    pub(crate) directory: Option<PathBuf>,
    /// The release that was the current one before.
    pub(crate) previous: Option<String>,
    /// The paths of the executables by their names.
    pub(crate) executables: BTreeMap<&'static str, PathBuf>,
    /// Whether the archive is needed.
    pub(crate) unpacks: bool,
}

/// The result of a plan.
pub(crate) fn of_plan(params: &ReleaseParams, plan: &Plan) -> Outcome<ReleaseReport> {
    let unpacked = plan.version.filter(|_| params.state != State::Absent);
    let directory = unpacked.map(|version| params.directory.join(version.to_string()));
    let place = if params.state == State::Present { Some(&params.bin_dir) } else { directory.as_ref() };
    let executables = plan.executables.iter().filter_map(|name| Some((*name, place?.join(name)))).collect();
    let previous = plan.steps.iter().find_map(|step| match step {
        Step::Switch { from, .. } => *from,
        _ => None,
    });
    let installed = Installed {
        version: plan.version.map(|version| version.to_string()),
        previous: previous.map(|version| version.to_string()),
        unpacks: plan.unpacks(),
        executables,
        directory,
    };
    let actions = plan.steps.iter().map(ToString::to_string).collect();
    outcome(actions, plan.steps.iter().map(Step::change).unzip(), installed)
}

/// The result of these changes. `diff` has the texts before and after them.
pub(crate) fn outcome(actions: Vec<String>, diff: (String, String), release: Installed) -> Outcome<ReleaseReport> {
    let changed = !actions.is_empty();
    let diff = Vec::from_iter(changed.then(|| Diff::of("etcd", diff.0, diff.1)));
    Outcome { diff, ..Outcome::of(changed, ReleaseReport { actions, release }) }
}
