//! Keeps two inventories from giving their clusters the same name and the same CA, and so the same peer name.

use crate::identity::Inventory;
use etcd_errors::{Findings, Playbook, Refusal, listed, quoted, refusal};
use etcd_facts::{CertMethod, Cluster};
use etcd_os::files;
use etcd_pki::claim::{Holder, NameClaim};
use std::collections::BTreeMap;
use std::path::Path;

/// The names that the clusters of a run claim.
pub(crate) struct Claims<'a> {
    inventory: &'a Inventory,
    all: Vec<(&'a Cluster, NameClaim)>,
}

impl<'a> Claims<'a> {
    /// The claims of the clusters that get their peer name from a CA in `etcd_pki_dir`. `sources` are the values of `-i`.
    pub(crate) fn of(inventory: &'a Inventory, clusters: &'a BTreeMap<String, Cluster>, sources: &[String]) -> Self {
        let claim = |cluster: &'a Cluster| {
            let member = cluster.members.first()?;
            let is_issued = member.security.method == CertMethod::Ca && member.peer_name.is_some();
            let ca_dir = inventory.authorities.dir(inventory.hosts.get(&member.host).filter(|_| is_issued)?);
            let holder = Holder {
                inventory: sources.iter().map(|source| portable(source, &ca_dir)).collect(),
                hosts: inventory.machines(&cluster.hosts),
            };
            Some((cluster, NameClaim { ca_dir, cluster: cluster.name.clone(), holder }))
        };
        Self { inventory, all: clusters.values().filter_map(claim).collect() }
    }

    /// Only role `etcd` is refused. The other runs warn, because they save and repair a cluster.
    pub(crate) fn check(&self, findings: &mut Findings) {
        let refusals = self.all.iter().filter_map(|(_, claim)| Some(shared(claim, &claim.rival()?)));
        findings.refuse_if(self.inventory.converges(), refusals);
    }

    /// Notes the clusters of the run, and frees the names of those that it removes. A read-only project stays as it is.
    pub(crate) fn update(&self, is_leaving: impl Fn(&str) -> bool) {
        for (cluster, claim) in self.all.iter().filter(|(_, claim)| claim.rival().is_none()) {
            if cluster.hosts.iter().all(|host| is_leaving(host)) {
                let _ = files::remove(&claim.path());
            } else if !self.is_missing(claim) {
                let _ = claim.note();
            }
        }
    }

    /// The claims whose CA does not exist yet. The task that creates it notes them.
    pub(crate) fn of_missing_authorities(&self) -> Vec<&NameClaim> {
        self.all.iter().map(|(_, claim)| claim).filter(|claim| self.is_missing(claim)).collect()
    }

    fn is_missing(&self, claim: &NameClaim) -> bool {
        self.inventory.authorities.missing().contains(&claim.ca_dir.as_path())
    }
}

/// The part of a path that it does not share with the CA's directory, which is the same in each checkout of a project.
fn portable(source: &str, ca_dir: &Path) -> String {
    let below = ca_dir.ancestors().find_map(|common| Path::new(source).strip_prefix(common).ok());
    below.map_or(source.to_owned(), |below| below.display().to_string())
}

fn shared(claim: &NameClaim, rival: &Holder) -> Refusal {
    let (name, ca_dir) = (&claim.cluster, claim.ca_dir.display());
    let own_dir = format!("files/pki-{}", claim.holder.hosts[0]);
    let hosts = Vec::from_iter(rival.hosts.iter().map(String::as_str));
    refusal!(OpenPeerPort, name, rotate = Playbook::Etcd.run().tag("etcd_ca_rotate");
        "cluster {name} on {}, of the inventory {}, has the same name and CA as this one, so each would let the other's members into \
         its peer port: add the line etcd_pki_dir: \"{{{{ inventory_dir }}}}/{own_dir}\" to the vars of this cluster's group; if it exists \
         already, also copy ca.crt and ca.key from {ca_dir} to {own_dir}/ca beside its inventory, and replace that CA: {rotate}; if the \
         other cluster is gone, instead: rm {}",
        listed(&hosts), rival.inventory.join(", "), quoted(&claim.path().to_string_lossy()))
}
