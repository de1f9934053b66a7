//! Whether a cluster survives the loss of any one `etcd_zone`.

use etcd_cluster::guard::quorum;
use etcd_errors::{grouped, listed};
use etcd_facts::{Cluster, Member};

/// Names each zone without which too few voters are left, and the voters without a zone. `counts` selects the members
/// that the cluster will have.
pub(crate) fn risks(cluster: &Cluster, counts: impl Fn(&Member) -> bool) -> Vec<String> {
    let voters = Vec::from_iter(cluster.voters().filter(|member| counts(member)));
    if voters.len() < 2 || voters.iter().all(|member| member.zone.is_empty()) {
        return Vec::new();
    }
    let (name, all, mut risks) = (&cluster.name, voters.len(), Vec::new());
    for (zone, hosts) in grouped(voters.iter().map(|member| (member.zone.as_str(), member.host.as_str()))) {
        let (count, hosts) = (hosts.len(), listed(&hosts));
        if zone.is_empty() {
            risks.push(format!(
                "it is unknown whether cluster {name} survives the loss of a zone: set etcd_zone for {hosts} too"
            ));
        } else if all - count < quorum(all) {
            risks.push(format!(
                "cluster {name} loses its quorum if zone {zone} fails, which has {count} of its {all} voters ({hosts}): \
                 use three zones or more, each with fewer than half of the voters"
            ));
        }
    }
    risks
}
