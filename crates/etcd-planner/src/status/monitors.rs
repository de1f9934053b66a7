//! Monitoring hosts whose targets, jobs, rules or certificates differ from the inventory.

use crate::report::{Finding, Urgency};
use etcd_advice::Playbook;
use serde::Deserialize;
use std::collections::BTreeMap;

/// What a loop with `etcd_monitor` in check mode has registered, by the host that ran it.
pub(super) type Servers = BTreeMap<String, Registered>;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Registered {
    results: Vec<Server>,
}

/// The result on one monitoring host.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Server {
    item: String,
    changes: Vec<String>,
    /// Why the host was not inspected.
    msg: Option<String>,
}

pub(super) fn findings(servers: &Servers) -> impl Iterator<Item = Finding> {
    servers.values().flat_map(|registered| &registered.results).filter_map(finding)
}

fn finding(Server { item: host, changes, msg }: &Server) -> Option<Finding> {
    let run = Playbook::Etcd.run().tag("etcd_register");
    let (urgency, rest) = match msg {
        Some(cause) => (Urgency::Note, format!("cannot be inspected ({})", cause.trim())),
        None if changes.is_empty() => return None,
        None => (Urgency::Warning, format!("differs from the inventory in {}: {run}", changes.join(", "))),
    };
    Some(Finding { urgency, message: format!("the monitoring host {host} {rest}") })
}
