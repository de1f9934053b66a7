//! The values that the steps on a host pass to modules.

use super::cluster::ClusterStart;
use super::joining::Entry;
use super::{passwords, peers};
use crate::common::observed::Observed;
use crate::common::{hosts, jobs};
use etcd_errors::Force;
use etcd_facts::desired::Configuration;
use etcd_facts::{File, MEMBER_RECORD, Member, Object, PASSWORD_FILE, Policy};
use serde::Serialize;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The values for one host.
#[derive(Debug, Serialize)]
pub(crate) struct Settings {
    /// The bootstrap settings for its first start.
    pub(super) initial_cluster_state: &'static str,
    pub(super) initial_cluster: String,
    pub(super) token: String,
    /// The version that the configuration is written for. `None` if only the host can tell, after the installation.
    pub(super) version: Option<String>,
    /// The option `series` of `etcd_release`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    series: Vec<String>,
    /// Paths that stay as they are: directories on a missing disk, and a password that the cluster does not have.
    pub(super) keeps: Vec<String>,
    /// What happens to files of others.
    pub(super) foreign_files: Policy,
    /// The record of its former member.
    pub(super) deletes: Vec<File>,
    /// Whether its member accepts only members on its peer port.
    pub(super) restriction: peers::Restriction,
    /// The units of other etcd instances that are stopped and disabled first.
    replaces: Vec<String>,
    /// Whether it is an initial member of a new cluster.
    #[serde(rename = "founds")]
    pub(super) bootstraps: bool,
    /// Whether an earlier step reports its start.
    starts_early: bool,
    /// Whether it is started, or restarted, without a check of the other members.
    forces_start: bool,
    forces_restart: bool,
    /// Whether it restarts without a check of the other members until a member has failed in this run, as `etcd_force` allows.
    forces_restart_until_failure: bool,
    /// How it joins the running cluster.
    pub(super) joins: Option<Entry>,
    /// If it gets jobs then, the option `inherited` of `etcd_jobs`.
    inherited: Option<BTreeMap<PathBuf, String>>,
    /// That option for the step `apply_jobs`.
    replacements: BTreeMap<PathBuf, String>,
    /// The client URLs of its cluster that go away.
    ending_urls: Vec<String>,
    #[serde(flatten)]
    pub(super) writes: Writes,
}

/// Options of modules. A host has only those of its steps.
#[derive(Debug, Default, Serialize)]
pub(super) struct Writes {
    /// For `configure`.
    pub(super) configuration: Option<Configuration>,
    /// For `restrict_peers`.
    pub(super) restricted: Option<Configuration>,
    /// For `start` and `join`: the keys that replace those of the first start, so that a host that loses its data creates no cluster.
    pub(super) serving_config: Object,
}

impl ClusterStart<'_> {
    pub(super) fn bootstraps(&self, member: &Member, seen: &Observed) -> bool {
        seen.has_no_data() && !member.joins
    }

    /// Whether it is started only after it was added to the running cluster.
    pub(super) fn starts_late(&self, member: &Member) -> bool {
        self.joining.entries.get(&member.host).is_some_and(|entry| entry.starts)
    }

    /// Whether it was a member, whose data may be on a missing disk.
    fn has_lost_data(&self, member: &Member, seen: &Observed) -> bool {
        self.bootstraps(member, seen) && seen.was_member().is_some() && !member.is_forced(Force::Bootstrap)
    }

    /// Whether it is configured for a new cluster. Without a query, the data of others may belong to a running one.
    fn is_new(&self, member: &Member, seen: &Observed) -> bool {
        let was_in_use = || self.with_data().any(|(_, seen)| seen.data.had_leader);
        self.bootstraps(member, seen) && !self.has_lost_data(member, seen) && (self.scope.starts || !was_in_use())
    }

    /// Whether its record is deleted, because it becomes another member.
    pub(super) fn forgets(&self, member: &Member, seen: &Observed) -> bool {
        seen.note.is_some() && (self.is_new(member, seen) || self.starts_late(member))
    }

    pub(super) fn settings(&self, member: &Member, seen: &Observed) -> Settings {
        // Directories are created only if no data can be on a disk that is missing.
        let has_place = seen.data.unmounted.is_none() && !self.has_lost_data(member, seen);
        let directories = std::iter::once(&member.data_dir).chain(&member.wal_dir).filter(|_| !has_place).cloned();
        let installed = seen.version.clone().filter(|_| !self.installs_now(member, seen));
        // Check mode has not started the members that would serve by then.
        let predicts_start = self.scope.check_mode && !self.seen.values().all(|seen| seen.serving);
        let late = self.joining.entries.get(&member.host).filter(|entry| entry.starts);
        Settings {
            initial_cluster_state: if self.is_new(member, seen) { "new" } else { "existing" },
            initial_cluster: late.map_or(&self.cluster.initial_cluster, |entry| &entry.initial_cluster).clone(),
            token: self.token.clone(),
            version: installed
                .or_else(|| member.version.clone().filter(|_| self.scope.check_mode || !self.scope.steps.install)),
            series: self.series_to_install(member, seen),
            keeps: directories.chain(passwords::is_kept(seen, self.scope).then(|| PASSWORD_FILE.to_owned())).collect(),
            foreign_files: self.foreign_files(member, seen),
            deletes: Vec::from_iter(self.forgets(member, seen).then(|| File::absent(MEMBER_RECORD))),
            restriction: self.restriction(member, seen),
            replaces: hosts::replaced(member, seen),
            bootstraps: self.bootstraps(member, seen),
            starts_early: self.early_start(member, seen).is_some(),
            // The only member may still run at an address that its host has lost.
            forces_start: self.moves(member) || member.is_forced(Force::Restart),
            forces_restart: predicts_start,
            forces_restart_until_failure: predicts_start || member.is_forced(Force::Restart),
            joins: self.joining.entries.get(&member.host).cloned(),
            inherited: self.inherited(member).filter(|_| !self.joining_jobs(member, seen).is_empty()).cloned(),
            replacements: jobs::replacements(self, seen),
            ending_urls: self.ending_urls(),
            writes: Writes::default(),
        }
    }
}
