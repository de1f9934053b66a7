//! Tries an inventory that is about to be written, with the checks that each playbook begins with.

use crate::identity::{self, Inventory};
use crate::parsing::Parsed;
use crate::relative::Bases;
use etcd_errors::{Findings, Refusal};
use etcd_facts::Object;
use std::collections::BTreeMap;

/// Why the playbooks would refuse a cluster whose hosts have these variables. Host names are not checked, because only the hosts can
/// resolve them.
#[must_use]
pub fn try_cluster(name: &str, hosts: &BTreeMap<String, Object>) -> Vec<Refusal> {
    let mut findings = Findings::default();
    let names: Vec<String> = hosts.keys().cloned().collect();
    let mut inventory = Inventory {
        groups: BTreeMap::from([(name.to_owned(), names.clone())]),
        hosts: Parsed::of(hosts, &Object::new(), None, "etcd", &Bases::default(), &mut findings).hosts,
        play_hosts: names,
        ..Inventory::default()
    };
    if inventory.unresolved(Vec::new()).is_some() {
        inventory.unreadable = hosts.keys().map(|host| (host.clone(), "etcd_address".to_owned())).collect();
    }
    identity::clusters(&inventory, &mut findings);
    findings.problems
}
