//! Finds the hosts that the arguments name.

use crate::scripts::action::Action;
use crate::scripts::address;
use crate::scripts::inventory::{Cluster, Inventory, Member};
use crate::scripts::request::Request;
use etcd_errors::{Playbook, nearest};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::net::IpAddr;

/// The meaning of one argument.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Target<'a> {
    /// A member in the inventory.
    Member(&'a Cluster, &'a Member),
    /// A host of the inventory without a cluster, and the address that was given.
    Outsider(&'a str, Option<IpAddr>),
    /// An address that is not in the inventory.
    Unknown(IpAddr),
}

/// Members by cluster.
pub(crate) type Chosen<'a> = BTreeMap<&'a str, (&'a Cluster, Vec<&'a Member>)>;

/// The members that the arguments name, by cluster, and the addresses that are not in the inventory.
pub(crate) fn choose<'a>(
    request: &Request,
    inventory: &'a Inventory,
    problems: &mut Vec<String>,
) -> (Chosen<'a>, Vec<IpAddr>) {
    let mut chosen: Chosen<'a> = BTreeMap::new();
    let mut unknown = Vec::new();
    let mut numbers = Numbers::default();
    for text in &request.targets {
        match find(inventory, text) {
            Err(problem) => problems.push(problem),
            Ok(Target::Outsider(host, address)) => problems.push(match request.action {
                Action::Add => {
                    format!("{host} is in the inventory, but in no etcd cluster: {}", numbers.line(inventory, host))
                }
                Action::Remove | Action::Status => outsider(inventory, host, address),
            }),
            Ok(Target::Unknown(address)) if unknown.contains(&address) => {
                problems.push(format!("{text} is given twice: remove one"));
            }
            Ok(Target::Unknown(address)) => {
                unknown.push(address);
                if request.action == Action::Add {
                    let (host, near) = (address.to_string(), near(inventory, text));
                    let line = numbers.line(inventory, &host);
                    problems.push(format!("{host} is not in the inventory{near}: {line}"));
                }
            }
            Ok(Target::Member(cluster, member)) => {
                let (_, members) = chosen.entry(&cluster.name).or_insert((cluster, Vec::new()));
                if members.contains(&member) {
                    problems.push(format!("{text} is host {}, which is given twice: remove one", member.host));
                    continue;
                }
                members.push(member);
                if request.action == Action::Add && member.name.is_none() && cluster.is_numbered() {
                    let next = numbers.next(cluster);
                    problems.push(format!(
                        "{0} has no etcd_seq: add etcd_seq: {next} in the group {1}",
                        member.host, cluster.name
                    ));
                }
            }
        }
    }
    (chosen, if request.action == Action::Remove { unknown } else { Vec::new() })
}

/// Numbers for new members, each suggested once.
#[derive(Default)]
struct Numbers<'a>(BTreeMap<&'a str, u32>);

impl<'a> Numbers<'a> {
    fn next(&mut self, cluster: &'a Cluster) -> u32 {
        let last = self.0.entry(&cluster.name).or_insert_with(|| cluster.last_seq());
        *last = last.saturating_add(1);
        *last
    }

    /// The line that the inventory needs for a new member.
    fn line(&mut self, inventory: &'a Inventory, host: &str) -> String {
        let mut entry = |cluster: &'a Cluster| {
            let number =
                if cluster.is_numbered() { format!(": {{ etcd_seq: {} }}", self.next(cluster)) } else { String::new() };
            let group = if cluster.pattern == cluster.name { &cluster.name } else { "etcd" };
            format!("{host}{number} to the group {group}")
        };
        format!("add {}", inventory.clusters.values().map(&mut entry).join(", or "))
    }
}

/// Finds the host with this name, or with this address as its name, `ansible_host` or `etcd_address`.
fn find<'a>(inventory: &'a Inventory, text: &str) -> Result<Target<'a>, String> {
    let address = address::parse(text);
    let is_name = |host: &str| host == text || (address.is_some() && address::parse(host) == address);
    let has = |addresses: &[IpAddr]| address.is_some_and(|address| addresses.contains(&address));
    let mut found = Vec::from_iter(inventory.members().filter(|(_, member)| is_name(&member.host)));
    if found.is_empty() {
        found.extend(inventory.members().filter(|(_, member)| has(&member.addresses)));
    }
    match found[..] {
        [(cluster, member)] => return Ok(Target::Member(cluster, member)),
        [] => {}
        _ => {
            let hosts = found.iter().map(|(_, member)| member.host.as_str()).join(" and of ");
            return Err(format!("{text} is the address of {hosts}: use the host's name"));
        }
    }
    let other = inventory.others.iter().find(|(host, addresses)| is_name(host) || has(addresses));
    match (other, address) {
        (Some((host, _)), _) => Ok(Target::Outsider(host, address)),
        (None, None) => Err(format!(
            "{}, and no host of the inventory has that name{}",
            address::refusal(text),
            near(inventory, text)
        )),
        (None, Some(address)) if !address::is_reachable(address) => Err(format!(
            "{text} cannot be the address of a member, because other members cannot reach it: use the host's own address"
        )),
        (None, Some(address)) => Ok(Target::Unknown(address)),
    }
}

/// The message for a host to remove whose etcd the playbooks do not manage.
fn outsider(inventory: &Inventory, host: &str, address: Option<IpAddr>) -> String {
    let address = address.map_or_else(|| "its address".to_owned(), |address| address.to_string());
    let cluster = inventory.only_cluster().map_or("CLUSTER", |cluster| &cluster.name);
    format!(
        "{host} is in the inventory, but in no etcd cluster: to remove its etcd, add it to the group of its cluster again; to remove only the member from the cluster, run {}",
        Playbook::Remove.run().limit(cluster).set("etcd_rm_members", [address])
    )
}

/// The most similar known host or address, in parentheses.
pub(crate) fn near(inventory: &Inventory, text: &str) -> String {
    let names = inventory.members().flat_map(|(_, member)| {
        std::iter::once(member.host.clone()).chain(member.addresses.iter().map(ToString::to_string))
    });
    let names: Vec<String> = names.collect();
    nearest(text, names.iter().map(String::as_str)).map(|near| format!(" (did you mean {near}?)")).unwrap_or_default()
}
