//! Keys of etcd's configuration that another version has under another name, or does not have.

use super::cluster::ClusterUpgrade;
use etcd_config::catalogue::{Severity, check, translate};
use etcd_config::version::Version;
use etcd_errors::{Refusal, refusal};
use std::collections::BTreeSet;

/// What another version changes in a host's configuration.
#[derive(Default)]
pub(super) struct Keys {
    /// The keys that are written differently, one message for each.
    pub(super) translated: Vec<String>,
    /// The keys that the version would ignore or reject, although the current one accepts them.
    pub(super) problems: Vec<Refusal>,
}

impl ClusterUpgrade<'_> {
    pub(super) fn keys(&self, host: &str, from: Version, to: Version) -> Keys {
        let Some(given) = self.request.configurations.get(host) else { return Keys::default() };
        let (next, _) = translate(to, given);
        // The file has the keys of the current version, whatever their names in the inventory are.
        let (_, translated) = translate(to, &translate(from, given).0);
        let refused = |version: Version, config| {
            check(Some(version), config).into_iter().filter(|problem| problem.severity == Severity::Refusal)
        };
        let known: BTreeSet<String> = refused(from, given).map(|problem| problem.key).collect();
        let news = refused(to, &next).filter(|problem| !known.contains(&problem.key));
        let problems = news
            .map(|problem| refusal!(KeyRemoved, host; "etcd_config_extra of {host}: {}", problem.message))
            .collect();
        Keys { translated, problems }
    }
}
