//! Refuses to set passwords while members with etcd 3.4 and with a newer release run together.

use super::Case;
use etcd_cluster::series;
use etcd_config::version::Version;

/// The changes of `etcd_auth` that send a password, by their first words.
const WITH_PASSWORD: [&str; 3] = ["add user ", "recreate user ", "set the password of "];

impl Case<'_> {
    /// Refuses before any file has the new password. `etcd_auth` checks the members again, also those that are not in the run.
    pub(super) fn passwords_while_mixed(&self) -> Option<String> {
        let mut changes = self.seen.values().flat_map(|seen| seen.authentication_changes.iter().flatten());
        let sets = changes.any(|change| WITH_PASSWORD.iter().any(|words| change.starts_with(words)));
        let founds = self.live.is_none() && self.with_data().next().is_none();
        if !sets && !founds {
            return None;
        }
        let (mut old, mut new, mut newest) = (Vec::new(), Vec::new(), None);
        for (member, seen) in self.members_seen().filter(|(member, seen)| !self.installs(member, seen)) {
            let Some(version) = seen.version.as_deref().and_then(|version| version.parse::<Version>().ok()) else {
                continue;
            };
            if series::loses_passwords(version) { &mut old } else { &mut new }.push(member.host.clone());
            newest = newest.max(Some(version));
        }
        let (name, newest) = (&self.cluster.name, newest.filter(|_| !old.is_empty() && !new.is_empty())?);
        Some(if founds {
            format!(
                "cluster {name} cannot be created with etcd 3.4 on {} and {newest} on {}, because members with 3.4 would accept an empty password: install the same release on all hosts, or set etcd_version",
                old.join(", "),
                new.join(", ")
            )
        } else {
            format!("in cluster {name}, {}", series::refusal(&old, &new, newest))
        })
    }
}
