//! What the steps write on each host: its desired files, with the values that only the plan knows.

use super::action::Action;
use super::settings::{Settings, Writes};
use crate::common::steps::StepList;
use etcd_facts::desired::{Configuration, Desired};
use etcd_facts::{Object, Policy};
use std::path::Path;

const STATE: &str = "initial-cluster-state";
const MEMBERS: &str = "initial-cluster";

impl Writes {
    pub(super) fn of(host: &str, desired: &Desired, settings: &Settings, steps: &StepList<Action>) -> Self {
        let (mut writes, mut files) = (Self::default(), planned(desired, settings));
        if steps.has(Action::RestrictPeers, host) {
            writes.restricted = Some(restrict(Configuration { files: Vec::new(), ..files.clone() }, settings));
        } else if steps.has(Action::Configure, host) {
            files = restrict(files, settings);
        } else if steps.has(Action::WriteDirectories, host) {
            files = Configuration { config: None, files: desired.configuration.files.clone(), ..files };
        } else {
            files = Configuration { config: None, files: Vec::new(), directories: Vec::new(), ..files };
        }
        files.certificate = steps.has(Action::RequestCertificate, host).then(|| desired.certificate.clone());
        writes.configuration = steps.iter().any(|(action, on)| on == host && is_write(action)).then_some(files);
        if settings.bootstraps || settings.joins.as_ref().is_some_and(|entry| entry.starts) {
            writes.serving_config = keys(desired, &[STATE, MEMBERS]);
        }
        writes
    }
}

/// Whether the task of `configure` can take this step too, which saves a round trip.
pub(super) fn is_write(action: Action) -> bool {
    matches!(action, Action::Configure | Action::WriteDirectories | Action::RequestCertificate)
}

fn planned(desired: &Desired, settings: &Settings) -> Configuration {
    let mut files = desired.configuration.clone();
    files.set("initial-cluster-token", &settings.token);
    files.set(STATE, settings.initial_cluster_state);
    files.set(MEMBERS, &settings.initial_cluster);
    for kept in settings.keeps.iter().map(Path::new) {
        files.directories.retain(|directory| directory.path != kept);
        files.files.retain(|file| file.path != kept);
    }
    files.files.extend(settings.deletes.clone());
    Configuration { version: settings.version.clone(), foreign_files: Some(settings.foreign_files), ..files }
}

fn restrict(mut files: Configuration, settings: &Settings) -> Configuration {
    if let Some(config) = files.config.as_mut().filter(|_| !settings.restriction.name.is_empty()) {
        etcd_config::peers::require(config, &settings.restriction.name);
    }
    files
}

fn keys(desired: &Desired, names: &[&str]) -> Object {
    let all = desired.configuration.config.clone().unwrap_or_default();
    all.into_iter().filter(|(key, _)| names.contains(&key.as_str())).collect()
}

/// For a member outside of the run, only what lists the members. Its other values are kept.
pub(super) fn of_other(desired: &Desired) -> Configuration {
    Configuration {
        directories: Vec::new(),
        files: desired.dependents.clone(),
        config: Some(keys(desired, &[MEMBERS])),
        merge: true,
        translate: false,
        foreign_files: Some(Policy::Keep),
        ..desired.configuration.clone()
    }
}
