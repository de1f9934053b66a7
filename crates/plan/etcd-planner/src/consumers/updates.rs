//! What a run does for the applications of one cluster.

use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::Cluster;
use etcd_facts::consumers::ConsumerTarget;
use itertools::Itertools;
use serde::Serialize;
use std::collections::BTreeSet;

/// The plan for the applications of a cluster.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Plan<'a> {
    /// The inventory's voters that the cluster has; all of them if it does not answer.
    pub(super) endpoints: Vec<String>,
    /// The client URLs of the voters that serve.
    pub(super) serving: Vec<String>,
    /// When the cluster was restored. Empty if it was not.
    pub(super) restored_at: String,
    /// The newest release of the members. Empty if none is known.
    pub(super) etcd_version: String,
    /// Whether their users are created, and whether those of old passwords are deleted.
    pub(super) creates_users: bool,
    pub(super) deletes_users: bool,
    /// The applications with something to do.
    pub(super) due: Vec<Due<'a>>,
    /// The applications whose files are written on the controller.
    pub(super) controller: &'a [ConsumerTarget],
    /// The applications that have to know one of the remaining endpoints before the others go away.
    pub(super) waits: Vec<&'a ConsumerTarget>,
    pub(super) remaining: Vec<String>,
    /// The applications that may still use an old password on one of their hosts, and so keep its user.
    pub(super) behind: BTreeSet<&'a str>,
    /// The hosts on which the inspection has failed; and those together with the unreachable ones.
    pub(super) failed: BTreeSet<&'a str>,
    pub(super) missed: BTreeSet<&'a str>,
    /// What a refresh leaves to the user. It fails only a host of this cluster, and only after the updates.
    #[serde(rename = "remains", serialize_with = "Refusal::serialize_messages")]
    pub(crate) refusals: Vec<Refusal>,
}

impl Plan<'_> {
    /// Leaves all applications as they are.
    pub(super) fn update_none(&mut self) {
        self.due.clear();
        self.controller = &[];
        self.deletes_users = false;
    }

    pub(super) fn certifies(&self) -> bool {
        self.due.iter().any(|due| due.certify) || self.controller.iter().any(|place| place.certified)
    }

    /// The refusal to certify applications with a new authority.
    pub(super) fn without_authority(&self, name: &str, missing: &[String]) -> Option<Refusal> {
        (self.certifies() && !missing.is_empty()).then(|| {
            refusal!(CaMissing, name;
                "{} has no certificate authority, and the applications of cluster {name} need certificates of the one that the members have: copy its ca.key and ca.crt there, and run the same command again",
                missing.join(", "))
        })
    }

    /// The refusal for applications whose inspection has failed.
    pub(super) fn left_out(&self, cluster: &Cluster) -> Option<Refusal> {
        let name = &cluster.name;
        if cluster.rotates && !self.missed.is_empty() {
            let hosts = self.missed.iter().join(", ");
            return Some(
                refusal!(RotationUnsafe, name; "the applications on {hosts} were left as they are, for the reasons above, so the rotation of the CA pauses: correct that, and run the same command again"),
            );
        }
        let hosts = self.failed.iter().join(", ");
        (!hosts.is_empty()).then(|| {
            refusal!(ConsumerLeftOut, name, refresh = Playbook::Consumers.run().limit(name);
                "the applications on {hosts} were left as they are, for the reasons above; all others are up to date: correct that, and run {refresh}")
        })
    }
}

#[derive(Debug, Serialize)]
pub(super) struct Due<'a> {
    pub(super) item: &'a ConsumerTarget,
    pub(super) certify: bool,
    #[serde(skip)]
    pub(super) actions: &'a [String],
}
