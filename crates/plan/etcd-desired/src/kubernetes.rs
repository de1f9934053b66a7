//! The nodes of Kubernetes that have no control plane.

use crate::identity::Inventory;
use etcd_errors::{Findings, refusal};
use etcd_facts::Cluster;
use etcd_variables::plain;
use itertools::Itertools;

const VARIABLE: &str = "etcd_kubernetes_workers";
/// The roles that restart them.
const ROLES: [&str; 2] = ["etcd_recover", "etcd_restore"];

/// The hosts that the variable names. `None` if no member has it.
pub(crate) fn workers(inventory: &Inventory, cluster: &Cluster, findings: &mut Findings) -> Option<Vec<String>> {
    let lists = cluster.hosts.iter().filter_map(|host| inventory.hosts.get(host)?.get(VARIABLE)?.as_array());
    let names = lists.cloned().reduce(|all, more| [all, more].concat())?;
    let mut hosts = Vec::new();
    for name in names.iter().map(|name| plain(name).unwrap_or_else(|| name.to_string())).unique() {
        match inventory.groups.get(&name) {
            Some(group) => hosts.extend_from_slice(group),
            None if inventory.groups.values().flatten().contains(&name) => hosts.push(name),
            None => {
                let unknown = refusal!(InvalidVariable, cluster.name;
                    "{VARIABLE} names {name}, which is neither a group nor a host of the inventory: correct it, or add \
                     the inventory that has it with a second -i");
                findings.refuse_if(ROLES.contains(&inventory.role.as_str()), [unknown]);
            }
        }
    }
    Some(hosts.into_iter().unique().collect())
}
