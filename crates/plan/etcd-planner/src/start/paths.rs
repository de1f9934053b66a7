//! The files that role `etcd` writes on each host, and whether it may.

use super::cluster::ClusterStart;
use crate::common::hosts::paths;
use crate::common::observed::Observed;
use etcd_errors::{Force, Refusal};
use etcd_facts::{InstallMethod, Member, Part, Policy};

impl ClusterStart<'_> {
    /// Refuses the hosts on which a step would replace something of others.
    pub(super) fn unwritable(&self) -> Vec<Refusal> {
        let members = self.members_seen();
        members.flat_map(|(member, seen)| paths::unwritable(member, seen, &self.parts(member, seen))).collect()
    }

    fn parts(&self, member: &Member, seen: &Observed) -> Vec<Part> {
        let steps = self.scope.steps;
        let unpacks = member.install_method == InstallMethod::Archive && self.installs_now(member, seen);
        // That override permits it for the files of another instance.
        let protects = !member.is_forced(Force::Foreign);
        let parts = [
            (Part::Unit, protects && (steps.conf || steps.launch)),
            (Part::Config, protects && steps.conf),
            (Part::Password, protects && steps.conf),
            (Part::Program, protects && steps.conf),
            (Part::Holds, protects && steps.conf),
            (Part::Environment, protects && steps.env),
            (Part::Release, unpacks),
        ];
        let jobs = self.inherited_jobs(member).filter(|_| steps.member).map(Part::Job);
        parts.into_iter().filter_map(|(part, due)| due.then_some(part)).chain(jobs).collect()
    }

    /// The option `foreign_files` for the member's own files. A package that the run installs may bring a configuration file.
    pub(super) fn foreign_files(&self, member: &Member, seen: &Observed) -> Policy {
        let is_asked = member.is_forced(Force::Overwrite) || member.is_forced(Force::Foreign);
        if is_asked || self.installs_now(member, seen) { Policy::Backup } else { Policy::Refuse }
    }
}
