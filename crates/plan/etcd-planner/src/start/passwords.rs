//! The root password: the generated one that the controller keeps beside the CA, and those that may not be set or written. None is set
//! while members with etcd 3.4 and with a newer release run together, and none is written to a file unless etcd has it.

use super::action::Action;
use super::cluster::{ClusterStart, Scope};
use crate::common::answers::HostResults;
use crate::common::cluster::non_empty;
use crate::common::observed::Observed;
use crate::common::steps::StepList;
use etcd_cluster::series;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::Cluster;

/// Whether the host keeps its password file, without which its timers could not log in.
pub(super) fn is_kept(seen: &Observed, scope: Scope<'_>) -> bool {
    let rejects = seen.logins().is_some_and(|logins| logins.enabled && !logins.accepted);
    rejects && scope.steps.conf && !scope.steps.auth
}

impl ClusterStart<'_> {
    /// Names the hosts that keep their password file.
    pub(super) fn kept_passwords(&self) -> Option<String> {
        let (name, hosts) = (&self.cluster.name, self.hosts_where(|seen| is_kept(seen, self.scope))?.join(", "));
        let converge = Playbook::Etcd.run().limit(name).tag("etcd_auth");
        Some(format!(
            "cluster {name} does not accept etcd_root_password, so /etc/etcd/etcd.pass stays as it is on {hosts}: to change the password, run {converge} with the old one as etcd_root_password_previous"
        ))
    }

    /// Refuses before any file has the new password. `etcd_auth` checks the members again, also those that are not in the run.
    pub(super) fn passwords_while_mixed(&self) -> Option<Refusal> {
        let sets = self.seen.values().any(|seen| seen.authentication_effects.sets_password);
        let founds = self.live.is_none() && self.with_data().next().is_none();
        if !sets && !founds || !self.cluster.authenticates() {
            return None;
        }
        let (mut old, mut new, mut newest) = (Vec::new(), Vec::new(), None);
        for (member, seen) in self.members_seen().filter(|(member, seen)| !self.installs(member, seen)) {
            let Some(version) = seen.release() else { continue };
            if series::loses_passwords(version) { &mut old } else { &mut new }.push(member.host.clone());
            newest = newest.max(Some(version));
        }
        let (name, newest) = (&self.cluster.name, newest.filter(|_| !old.is_empty() && !new.is_empty())?);
        Some(if founds {
            refusal!(MixedPasswords, name;
                "cluster {name} cannot be created with etcd 3.4 on {} and {newest} on {}, because members with 3.4 would accept an empty password: install the same release on all hosts, or set etcd_version",
                old.join(", "), new.join(", "))
        } else {
            let mixed = series::refusal(&old, &new, newest);
            refusal!(MixedPasswords, name; "in cluster {name}, {mixed}").suggesting(mixed.remedies)
        })
    }

    /// Keeps a password that is new, or that only the members have, before etcd or any host gets it.
    pub(super) fn keep_password(&self, steps: &mut StepList<Action>) {
        let is_used = self.scope.steps.conf || self.scope.steps.auth;
        if let Some(host) = self.seen.keys().next().filter(|_| self.cluster.has_unkept_password() && is_used) {
            steps.add(Action::KeepPassword, host);
        }
    }

    /// Refuses a kept password that no member has, because the run would overwrite theirs.
    pub(super) fn outdated_password(&self) -> Option<Refusal> {
        let path = self.cluster.generated_password.as_ref()?.path.display();
        let accepts_password = |seen: &Observed| seen.logins().is_some_and(|logins| logins.accepted || !logins.enabled);
        let members = non_empty(self.seen.values().filter(|seen| seen.has_member_data()))?;
        let is_outdated = members.iter().all(|seen| seen.has_other_password && !accepts_password(seen))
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
