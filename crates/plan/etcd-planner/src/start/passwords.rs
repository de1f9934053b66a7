//! Passwords that may not be set, because members with etcd 3.4 and with a newer release run together, or not be written to a file,
//! because etcd does not have them.

use super::cluster::{ClusterStart, Scope};
use crate::common::observed::Observed;
use etcd_cluster::series;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::Fact;

/// Whether the host keeps its password file, without which its timers could not log in.
pub(super) fn is_kept(seen: &Observed, scope: Scope<'_>) -> bool {
    let rejects = seen.logins.as_ref().and_then(Fact::known).is_some_and(|logins| logins.enabled && !logins.accepted);
    rejects && scope.steps.conf && !scope.steps.auth
}

impl ClusterStart<'_> {
    /// Names the hosts that keep their password file.
    pub(super) fn kept_passwords(&self) -> Option<String> {
        let hosts: Vec<&str> =
            self.seen.iter().filter(|(_, seen)| is_kept(seen, self.scope)).map(|(host, _)| *host).collect();
        let name = &self.cluster.name;
        (!hosts.is_empty()).then(|| {
            format!(
                "cluster {name} does not accept etcd_root_password, so /etc/etcd/etcd.pass stays as it is on {}: to change the password, run {converge} with the old one as etcd_root_password_previous",
                hosts.join(", "), converge = Playbook::Etcd.run().limit(name).tag("etcd_auth")
            )
        })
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
}
