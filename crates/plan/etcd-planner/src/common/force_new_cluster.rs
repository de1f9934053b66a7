//! Data directories on which force-new-cluster was interrupted. Such a member may be a cluster of its own, so it is not
//! started with the others.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::Member;
use itertools::Itertools;

/// Refuses to start hosts on which force-new-cluster was interrupted, unless their members serve. The suggested steps
/// depend on whether the cluster is known to have a quorum.
pub(crate) fn interrupted(facts: &ClusterFacts<'_>, quorum: bool) -> Option<Refusal> {
    let with = |wanted: &dyn Fn(&Observed) -> bool| -> Vec<&Member> {
        facts.members_seen().filter(|(_, seen)| wanted(seen)).map(|(member, _)| member).collect()
    };
    let names = |members: &[&Member], by: &str| members.iter().map(|member| member.host.as_str()).join(by);
    let doubtful = with(&|seen| seen.may_be_own_cluster() && !seen.serving);
    let first = doubtful.first()?;
    let others = with(&|seen| seen.has_member_data() && !seen.data.alone);
    let cause = format!(
        "force-new-cluster was interrupted or failed on {} of cluster {}: the data in {} may belong to a cluster of its own, and is not started with the other members",
        names(&doubtful, " and "),
        facts.cluster.name,
        first.data_dir
    );
    if quorum {
        return Some(refusal!(ForceNewClusterInterrupted, facts.cluster.name, recover = Playbook::Recover;
            "{cause}; to recreate it from the running members: {recover}"));
    }
    let further: String = doubtful.iter().skip(1).flat_map(|member| [" or ", &member.host]).collect();
    let instead = match names(&others, " or ") {
        hosts if others.is_empty() => hosts,
        hosts => format!(
            "; to continue with the data of another host and keep this one under another name: use {hosts} instead"
        ),
    };
    Some(refusal!(ForceNewClusterInterrupted, facts.cluster.name,
        finish = Playbook::Recover.run().set("etcd_recover_from", &first.host);
        "{cause}; to finish it: {finish}{further}{instead}"))
}
