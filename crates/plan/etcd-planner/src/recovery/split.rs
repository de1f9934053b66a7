//! Members that each have a cluster of their own, as when each was started or restored with only itself in `initial-cluster`.
//! Their data cannot be merged, so the user chooses whose stays.

use super::cluster::ClusterRecovery;
use super::remains::Found;
use super::tasks::Recovery;
use crate::common::hosts::{self, Purpose};
use crate::common::refused::{Refused, refuse};
use crate::common::restore_record::under_way;
use etcd_errors::{Findings, Playbook, Refusal, refusal};
use itertools::Itertools;

/// Whether the host's database lists no other member. An interrupted force-new-cluster has its own way to go on.
fn is_single((_, facts): Found<'_>) -> bool {
    facts.listed().len() == 1 && !facts.may_be_own_cluster()
}

fn cause(single: &[Found<'_>]) -> String {
    let hosts = single.iter().map(|(member, facts)| format!("{} ({})", member.host, facts.log()));
    format!("{} each have a cluster of their own, with different data", hosts.format(" and "))
}

impl ClusterRecovery<'_> {
    /// Leaves one of these clusters, which the other hosts join in the next pass. Returns whether there is such a split.
    pub(super) fn keeps_one_cluster(&self, recovery: &mut Recovery) -> Result<bool, Refused> {
        let (single, others): (Vec<_>, Vec<_>) = self.members_seen().partition(|found| is_single(*found));
        let has_larger = others.iter().any(|(_, seen)| seen.serving);
        let is_replaced = !self.request.snapshot.is_empty() && single.iter().all(|(_, seen)| !seen.serving);
        if single.len() < 2 || has_larger || is_replaced || self.request.unsupervised || under_way(self).is_some() {
            return Ok(false);
        }

        refuse(hosts::problems(self, Purpose::Repair))?;
        let kept = single.iter().find(|(member, _)| member.host == self.request.from);
        let (kept, _) = kept.ok_or_else(|| self.displaced().unwrap_or_else(|| self.choices(&single)))?;

        recovery.found.push(cause(&single));
        for (member, _) in single.iter().filter(|(member, _)| member.host != kept.host) {
            recovery.intends.push(format!(
                "{}: stop its member, and rename its data directory; then join the cluster of {}",
                member.host, kept.host
            ));
            self.clear(member, recovery);
        }
        self.complete_for_pods(recovery, &mut Findings::default());
        Ok(true)
    }

    fn choices(&self, single: &[Found<'_>]) -> Refusal {
        let name = &self.cluster.name;
        let refusal = refusal!(SplitCluster, name;
            "of cluster {name}, {}: see with etcdctl on each host which one has your keys; the others keep their data under another \
             name, and join it", cause(single));

        single.iter().fold(refusal, |refusal, (member, _)| {
            let keep = Playbook::Recover.run().set("etcd_recover_from", &member.host);
            let keep = if self.request.clusters.len() > 1 { keep.limit(name) } else { keep };
            refusal.or(&format!("to keep the data of {}:", member.host), keep)
        })
    }
}
