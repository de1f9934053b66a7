//! Members that form several clusters. IDs alone do not show that: `force-new-cluster` keeps the cluster ID, and members that
//! start with etcd's default peer URL all have the same member ID too.

use super::checks::{Check, Checks, NOT_SERVING};
use super::evidence::Witness;
use etcd_errors::Playbook;
use etcd_facts::Urgency;
use itertools::Itertools;

impl Witness {
    fn contradicts(&self, other: &Self) -> bool {
        let is_twin = self.member_id.is_some() && self.member_id == other.member_id && self.process != other.process;
        let know_leaders = self.members.contains(&other.leader) && other.members.contains(&self.leader);
        self.cluster_id != other.cluster_id || is_twin || !know_leaders
    }
}

impl Checks<'_> {
    pub(super) fn split(&mut self) {
        let evidence = self.evidence;
        if evidence.witnesses.is_empty() && !self.has_finding(Check::Split) {
            return self.skip(Check::Split, NOT_SERVING);
        }
        let clusters = clusters(&evidence.witnesses);
        if clusters.len() < 2 || self.has_finding(Check::Split) {
            return;
        }

        let next = self.next_step(
            "if they are meant to be one, save each with the command export, and keep one; stop the others, move their data \
             directories, and let each join with etcdctl member add; otherwise, correct the endpoints",
            |_| format!("decide which one to keep; {} says how", self.run(Playbook::Recover)),
        );
        let (count, all) = (clusters.len(), clusters.iter().map(|witnesses| describe(witnesses)).join(", "));
        let message =
            format!("the members form {count} separate clusters, so clients see different data: {all}; {next}");
        self.add(Check::Split, Urgency::Critical, [message]);
    }
}

/// The witnesses of each cluster.
fn clusters(witnesses: &[Witness]) -> Vec<Vec<&Witness>> {
    let mut clusters: Vec<Vec<&Witness>> = Vec::new();
    for witness in witnesses {
        match clusters.iter_mut().find(|others| others.iter().all(|other| !witness.contradicts(other))) {
            Some(others) => others.push(witness),
            None => clusters.push(vec![witness]),
        }
    }
    clusters
}

fn describe(witnesses: &[&Witness]) -> String {
    let sources = witnesses.iter().map(|witness| &witness.source).join(" and ");
    format!("{sources} (ID {}, leader {})", witnesses[0].cluster_id, witnesses[0].leader)
}
