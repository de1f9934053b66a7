//! Interrupted upgrades of clusters that have no leader without the member, because they have one or two.
//!
//! The member is started with the release that it has. If it does not serve, its host puts the old one back. Only then
//! can the rest of the upgrade be planned.

use super::cluster::ClusterUpgrade;
use super::plan::{Action, ClusterPlan, HostPlan, Upgrade};
use crate::common::observed::runs;
use etcd_facts::Member;
use std::collections::BTreeMap;

impl ClusterUpgrade<'_> {
    /// The only member whose upgrade was interrupted, and its version, if etcd runs on all other hosts. Otherwise,
    /// something else is wrong too.
    pub(super) fn interrupted(&self) -> Option<(&Member, &str)> {
        let mut found = None;
        for member in &self.cluster.members {
            let seen = self.seen(member).filter(|seen| seen.has_member_data())?;
            match seen.upgrading && !seen.serving {
                true if found.is_none() => found = Some((member, seen.version.as_deref()?)),
                false if runs(seen) => {}
                _ => return None,
            }
        }
        // At the end of a run, it is a problem.
        found.filter(|_| self.request.previous.is_none())
    }

    /// Adds the start of this member. The next plan of the run continues.
    pub(super) fn resume(&self, member: &Member, version: &str, upgrade: &mut Upgrade) {
        let (name, host) = (&self.cluster.name, &member.host);
        let mut versions: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (host, seen) in &self.seen {
            let (host, version) = ((*host).to_owned(), seen.version.clone());
            let known = version.clone().unwrap_or_else(|| "unknown".to_owned());
            versions.entry(known).or_default().push(host.clone());
            let unguarded = host == member.host;
            let plan = HostPlan { unguarded, from: version.clone(), to: version, ..HostPlan::default() };
            upgrade.hosts.insert(host, plan);
        }
        let next = Some(version.to_owned());
        let wave = upgrade.first_wave(self.cluster.members.len());
        let why = format!("its upgrade was interrupted, and cluster {name} has no leader without it");
        let step = upgrade.steps.add(Action::Upgrade { wave }, host);
        step.changes(format!("start etcd {version}, or put the old release back"), why);
        let plan = ClusterPlan { versions, next, remaining: Vec::new(), waiting: Vec::new() };
        upgrade.clusters.insert(name.clone(), plan);
        upgrade.resumes = true;
    }
}
