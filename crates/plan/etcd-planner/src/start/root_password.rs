//! The generated root password, which the controller keeps beside the CA.

use super::action::Action;
use super::cluster::ClusterStart;
use crate::common::answers::HostResults;
use crate::common::observed::Observed;
use crate::common::steps::StepList;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Fact};

impl ClusterStart<'_> {
    /// Keeps a password that is new, or that only the members have, before etcd or any host gets it.
    pub(super) fn keep_password(&self, steps: &mut StepList<Action>) {
        let is_unkept = self.cluster.generated_password.as_ref().is_some_and(|password| !password.is_kept);
        let is_used = self.scope.steps.conf || self.scope.steps.auth;
        if let Some(host) = self.seen.keys().next().filter(|_| is_unkept && is_used) {
            steps.add(Action::KeepPassword, host);
        }
    }

    /// Refuses a kept password that no member has, because the run would overwrite theirs.
    pub(super) fn outdated_password(&self) -> Option<Refusal> {
        let path = self.cluster.generated_password.as_ref()?.path.display();
        let members: Vec<&Observed> = self.seen.values().filter(|seen| seen.has_member_data()).collect();
        let is_outdated = !members.is_empty()
            && members.iter().all(|seen| seen.has_other_password && !accepts_password(seen))
            && self.cluster.authenticates()
            && !self.cluster.changes_password;

        let name = &self.cluster.name;
        is_outdated.then(|| {
            refusal!(OutdatedPassword, name,
                change = Playbook::Etcd.run().limit(name).set("etcd_root_password_previous", "THEIR_PASSWORD");
                "the members of cluster {name} have another root password in /etc/etcd/etcd.pass than {path}: delete that file, and the next run takes theirs; to give them that of the file instead: {change}")
        })
    }
}

/// Whether the inventory has generated a password without asking the hosts, although one of them may have the cluster's.
pub(super) fn is_presumed_wrongly(cluster: &Cluster, observed: &HostResults) -> bool {
    let is_unused = |seen: &Observed| seen.has_no_data() && !seen.has_other_password;
    cluster.generated_password.as_ref().is_some_and(|password| password.is_presumed)
        && !cluster.hosts.iter().all(|host| observed.found.get(host).is_some_and(is_unused))
}

fn accepts_password(seen: &Observed) -> bool {
    seen.logins.as_ref().and_then(Fact::known).is_some_and(|logins| logins.accepted || !logins.enabled)
}
