//! Data directories on which force-new-cluster was interrupted. Such a member may be a cluster of its own, so it is not
//! started with the others.

use crate::observed::{Observed, members_seen};
use etcd_advice::{Playbook, Refusal, refusal};
use etcd_facts::{Cluster, DataState, Member};
use itertools::Itertools;
use std::collections::BTreeMap;

impl Observed {
    /// Whether the data may belong to a cluster of its own, because force-new-cluster was interrupted.
    pub(crate) fn may_be_own_cluster(&self) -> bool {
        self.data.state == DataState::Member && self.data.alone && self.data.unmounted.is_none()
    }
}

/// Refuses to start hosts on which force-new-cluster was interrupted, unless their members serve. The suggested steps
/// depend on whether the cluster is known to have a quorum.
pub(crate) fn interrupted(cluster: &Cluster, seen: &BTreeMap<&str, Observed>, quorum: bool) -> Option<Refusal> {
    let with = |wanted: &dyn Fn(&Observed) -> bool| -> Vec<&Member> {
        members_seen(cluster, seen).filter(|(_, seen)| wanted(seen)).map(|(member, _)| member).collect()
    };
    let names = |members: &[&Member], by: &str| members.iter().map(|member| member.host.as_str()).join(by);
    let doubtful = with(&|seen| seen.may_be_own_cluster() && !seen.serving);
    let first = doubtful.first()?;
    let others = with(&|seen| seen.data.state == DataState::Member && !seen.data.alone);
    let refusal = refusal!(ForceNewClusterInterrupted, cluster.name;
        "force-new-cluster was interrupted or failed on {} of cluster {}: the data in {} may belong to a cluster of its own, and is not started with the other members",
        names(&doubtful, " and "), cluster.name, first.data_dir);
    if quorum {
        return Some(refusal.or("to recreate it from the running members:", Playbook::Recover));
    }
    let mut refusal = refusal.or("to finish it:", Playbook::Recover.run().set("etcd_recover_from", &first.host));
    refusal.message.extend(doubtful.iter().skip(1).flat_map(|member| [" or ", &member.host]));
    if !others.is_empty() {
        let others = names(&others, " or ");
        refusal.message = format!(
            "{refusal}; to continue with the data of another host and keep this one under another name: use {others} instead"
        );
    }
    Some(refusal)
}
