//! What `-t etcd_ca_rotate` needs of the inventory.

use crate::identity::Inventory;
use etcd_errors::{Command, Force, Playbook, Refusal, listed, refusal};
use etcd_facts::{CertMethod, Cluster};
use std::collections::{BTreeMap, BTreeSet};

/// Why members or applications would be left with the old CA.
pub(crate) fn refusals(inventory: &Inventory, clusters: &BTreeMap<String, Cluster>) -> Vec<Refusal> {
    let mut refusals = Vec::new();
    let all =
        inventory.groups.get("etcd").into_iter().flatten().chain(clusters.values().flat_map(|cluster| &cluster.hosts));
    let left_out = all.filter(|host| !inventory.play_hosts.contains(host)).map(String::as_str);
    let left_out = Vec::from_iter(BTreeSet::from_iter(left_out));
    if !left_out.is_empty() {
        refusals.push(refusal!(RotationUnsafe, left_out.join(","), rotate = Playbook::Etcd.run().tag("etcd_ca_rotate"); "the run leaves out {}, which may have certificates of the same CA: run it for all hosts: {rotate}", listed(&left_out)));
    }
    for (name, cluster) in clusters {
        let is_ours =
            cluster.members.iter().all(|member| member.security.tls && member.security.method == CertMethod::Ca);
        if !is_ours {
            refusals.push(refusal!(RotationUnsafe, name, converge = Playbook::Etcd; "cluster {name} does not get its certificates from etcd_pki_dir: to change your own CA, run {converge} three times: with both CAs in etcd_ca_file, with the new certificates, and without the old CA"));
        } else if cluster.members.iter().any(|member| member.authority.is_none()) {
            refusals.push(refusal!(RotationUnsafe, name, converge = Playbook::Etcd; "cluster {name} has no CA to rotate: run {converge} first"));
        }
        if cluster.has_local_certificates && !cluster.is_forced(Force::InUse) {
            refusals.push(refusal!(RotationUnsafe, name, force = Command::from(Force::InUse); "applications of cluster {name} have their certificates on the controller, and would be locked out until you have distributed the new ones: give them hosts in etcd_consumers; to rotate anyway: {force}"));
        }
    }
    refusals
}
