//! Data directories on which force-new-cluster was interrupted. Such a member may be a cluster of its own, so it is not
//! started with the others.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_errors::{Playbook, Refusal, refusal};

/// Refuses to start hosts on which force-new-cluster was interrupted, unless their members serve. The suggested steps
/// depend on whether the cluster is known to have a quorum.
pub(crate) fn interrupted(facts: &ClusterFacts<'_>, quorum: bool) -> Option<Refusal> {
    let is_doubtful = |seen: &Observed| seen.may_be_own_cluster() && !seen.serving;
    let (first, _) = facts.members_seen().find(|(_, seen)| is_doubtful(seen))?;
    let (name, doubtful) = (&facts.cluster.name, facts.member_hosts_where(|_, seen| is_doubtful(seen))?);
    let cause = format!(
        "force-new-cluster was interrupted or failed on {} of cluster {name}: the data in {} may belong to a cluster of its own, and is not started with the other members",
        doubtful.join(" and "),
        first.data_dir
    );
    if quorum {
        return Some(refusal!(ForceNewClusterInterrupted, name, recover = Playbook::Recover;
            "{cause}; to recreate it from the running members: {recover}"));
    }

    let further: String = doubtful.iter().skip(1).flat_map(|host| [" or ", host]).collect();
    let others = facts.member_hosts_where(|_, seen| seen.has_member_data() && !seen.data.alone);
    let purpose = "to continue with the data of another host and keep this one under another name";
    let instead = others.map(|hosts| format!("; {purpose}: use {} instead", hosts.join(" or ")));
    Some(refusal!(ForceNewClusterInterrupted, name,
        finish = Playbook::Recover.run().set("etcd_recover_from", &first.host);
        "{cause}; to finish it: {finish}{further}{}", instead.unwrap_or_default()))
}
