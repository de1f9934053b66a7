//! The cluster of one member that etcd creates without settings, as when Debian's package is installed. The package names it after the
//! host, so it can look like a member of an adopted cluster.

use crate::common::observed::Observed;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::{Cluster, DEFAULT_PEER_URL, Member};

/// Refuses its data where one of several members should have its own.
pub(crate) fn standalone(cluster: &Cluster, member: &Member, seen: &Observed) -> Option<Refusal> {
    // Before 3.5.20, the database keeps a peer URL that was changed, so it says nothing about a member with our record.
    let is_default = seen.note().is_none() && matches!(seen.listed(), [only] if only.peer_urls == [DEFAULT_PEER_URL]);
    // A recovery deals with the unit of a member that was restored by hand.
    let is_default = is_default && seen.supervised_as(member).is_none();
    let Member { host, data_dir, .. } = member;
    (is_default && cluster.members.len() > 1 && !seen.is_at(DEFAULT_PEER_URL) && seen.is_configurable()).then(|| {
        refusal!(ForeignData, host, adopt = Playbook::Adopt.run().limit(host);
            "{data_dir} of {host} holds no member of cluster {}, but a single one at {DEFAULT_PEER_URL}, as the package of etcd starts \
             it: if its data is not needed, run there: systemctl disable --now etcd; mv {data_dir} {data_dir}.old; to keep \
             it as a cluster of its own: {adopt}",
            cluster.name)
    })
}
