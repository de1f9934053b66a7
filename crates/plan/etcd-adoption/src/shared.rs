//! The settings that all members have in common. They stand in the group, so that a host which is added is protected like the others.

use etcd_cluster::membership::address;
use etcd_facts::Object;
use serde_json::Value;
use std::net::IpAddr;

/// The keys of `etcd_config_extra` that are equal on all these hosts, also within sections, and name the address of none.
pub(crate) fn settings(hosts: &[&Object]) -> Object {
    let mut shared = Object::new();
    for (key, value) in hosts.first().copied().into_iter().flatten() {
        let sections: Option<Vec<&Object>> = hosts.iter().map(|own| own.get(key)?.as_object()).collect();
        if let Some(sections) = sections {
            let section = settings(&sections);
            shared.extend((!section.is_empty()).then(|| (key.clone(), section.into())));
        } else if hosts.iter().all(|own| own.get(key) == Some(value)) && !is_bound(key, value) {
            shared.insert(key.clone(), value.clone());
        }
    }
    shared
}

/// Whether these are listeners that no other host could have.
fn is_bound(key: &str, value: &Value) -> bool {
    let hosts = value.as_str().unwrap_or_default().split(',').filter_map(address::host);
    let mut addresses = hosts.filter_map(|host| host.parse::<IpAddr>().ok());
    key.starts_with("listen-") && addresses.any(|address| !address.is_loopback() && !address.is_unspecified())
}
