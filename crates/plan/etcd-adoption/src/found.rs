//! The variables of the members that a repair finds on hosts which the inventory only names. They last for one run, and no file has them.

use crate::describe::{EXTRA, Inspected, Members, clusters, is_loopback, unfound, variables_of};
use crate::report::AdoptionReport;
use crate::unsupervised;
use etcd_cluster::membership::address::parts;
use etcd_errors::{Failure, Findings, Playbook, Progress, Refusal, listed, refusal};
use etcd_facts::{DEFAULT_PEER_URL, Instance, Listed, Object, Outcome};
use etcd_variables::config_keys;
use itertools::Itertools;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The parameters of `state=found`.
#[derive(Debug, Deserialize)]
pub struct RepairRequest {
    observed: BTreeMap<String, Inspected>,
}

/// Variables that describe one member, and no other one of its cluster.
const OWN: [&str; 4] = ["etcd_name", "etcd_address", "etcd_peer_address", "etcd_learner"];

pub(crate) fn run(mut request: RepairRequest) -> Result<Outcome<AdoptionReport>, Failure> {
    request.observed.values_mut().flat_map(|seen| seen.etcd.iter_mut().flatten()).for_each(forget_default_url);
    let observed = &request.observed;
    let mut found = with_strays(clusters(observed, &mut Vec::new()));
    // A package starts such a member on each host that gets it.
    found.retain(|(_, members)| observed.len() == 1 || !members.values().all(|instance| instance.is_standalone()));
    let is_repairable = |instance: &&Instance| instance.repairable || instance.tool.is_some();

    // The inventory may rely on the defaults for our own members. Of any others, the planner says why it cannot repair them.
    let has_own = observed.values().any(|host| host.own_unit);
    let has_repairable = found.iter().any(|(_, members)| members.values().any(is_repairable));
    if let Some(outcome) = (!has_own && !has_repairable).then(|| unsupervised::found(observed)).flatten() {
        return outcome;
    }
    if has_own || found.is_empty() || !found.iter().all(|(_, members)| members.values().all(is_repairable)) {
        let nothing = AdoptionReport::Found { variables: BTreeMap::new(), report: Vec::new(), unsupervised: false };
        return Ok(Outcome::of(false, nothing));
    }

    let mut findings = Findings::new(Progress::Unchanged);
    let (variables, report) = match found.as_slice() {
        [(_, members)] => describe(observed, members, &mut findings),
        several => {
            findings.problems.push(several_clusters(several));
            Default::default()
        }
    };
    findings.report()?;
    Ok(Outcome::of(false, AdoptionReport::Found { variables, report, unsupervised: false }))
}

/// A restore by hand without options leaves localhost in the data. The unit still says which member it is meant to be.
fn forget_default_url(instance: &mut Instance) {
    let is_configured = instance.urls("initial-advertise-peer-urls").iter().any(|url| *url != DEFAULT_PEER_URL);
    if instance.repairable && instance.is_standalone() && is_configured {
        instance.members.clear();
    }
}

/// Joins clusters of which one lists the peer URL of a member of the other. That was emptied or restored alone, and the
/// planner says what to do about it.
fn with_strays(clusters: Vec<(String, Members<'_>)>) -> Vec<(String, Members<'_>)> {
    let lists = |one: &Members<'_>, other: &Members<'_>| {
        let mut listed = one.values().flat_map(|instance| &instance.members);
        listed.any(|member| other.values().any(|instance| is_at(instance, member)))
    };

    let mut joined: Vec<(String, Members<'_>)> = Vec::new();
    for (name, mut members) in clusters {
        let related =
            joined.extract_if(.., |(_, other)| lists(other, &members) || lists(&members, other)).collect_vec();
        members.extend(related.into_iter().flat_map(|(_, other)| other));
        joined.push((name, members));
    }
    joined
}

/// Whether it has that member's peer URL, which is not one on loopback, where any cluster can be.
fn is_at(instance: &Instance, member: &Listed) -> bool {
    instance.peer_urls() == member.peer_urls && !member.peer_urls.iter().all(|url| is_loopback(url))
}

fn several_clusters(clusters: &[(String, Members<'_>)]) -> Refusal {
    let hosts = clusters.iter().map(|(_, members)| listed(&Vec::from_iter(members.keys().copied()))).join("; ");
    refusal!(NothingToAdopt, "", adopt = Playbook::Adopt;
        "the inventory only names hosts, and these have members of several clusters ({hosts}): name only the hosts of one, or \
         have an inventory written, and edit that: {adopt}")
}

/// The variables of each host, and a line about each member.
fn describe(
    observed: &BTreeMap<String, Inspected>,
    members: &Members<'_>,
    findings: &mut Findings,
) -> (BTreeMap<String, Object>, Vec<String>) {
    let mut variables = variables_of(members);
    variables.values_mut().for_each(keep_for_repair);
    let mut report = Vec::from_iter(members.iter().map(|(host, instance)| format!("found: {}", line(host, instance))));

    let hosts = Vec::from_iter(observed.keys().filter(|host| !members.contains_key(host.as_str())));
    let mut missing = unfound(members);
    missing.retain(|member| !member.name.is_empty() && !members.values().any(|instance| is_at(instance, member)));
    let mut model = variables.values().next().cloned().unwrap_or_default();
    model.retain(|name, _| !OWN.contains(&name.as_str()));

    for host in &hosts {
        let is_only_one = hosts.len() == 1 && missing.len() == 1;
        let place = missing.iter().position(|member| is_only_one || is_on(member, host));
        let Some(member) = place.map(|place| missing.remove(place)) else {
            let why = Some(observed[*host].msg.trim()).filter(|msg| !msg.is_empty()).unwrap_or("it has none");
            findings.problems.push(refusal!(NothingToAdopt, host;
                "the inventory only names hosts, and no member was found on {host} ({why}): bring it back, enable its unit \
                 if that is disabled, name it by the address of its member, or leave it out"));
            continue;
        };
        report.push(format!("found: {host} stands for member {} at {}", member.name, member.peer_urls.join(",")));
        variables.insert((*host).clone(), like(&model, member));
    }

    let elsewhere = missing.iter().map(|member| format!("{} at {}", member.name, member.peer_urls.join(",")));
    report.extend(elsewhere.map(|member| format!("found: member {member} is on none of these hosts")));
    (variables, report)
}

/// Drops the settings that no repair reads. The checks of an inventory could refuse them, such as timeouts that differ between members.
fn keep_for_repair(variables: &mut Object) {
    let is_tiny = |quota: &Value| quota.as_u64().is_some_and(|bytes| bytes < 1 << 20);
    variables.retain(|name, value| match name.as_str() {
        "etcd_quota_backend_bytes" => !is_tiny(value),
        "etcd_listen_address" | "etcd_plain_clients" => false,
        name => config_keys().all(|(_, variable)| variable != name),
    });

    let wal_dir = variables.shift_remove(EXTRA).and_then(|extra| extra.get("wal-dir").cloned());
    variables.extend(wal_dir.map(|wal_dir| (EXTRA.to_owned(), json!({ "wal-dir": wal_dir }))));
}

fn line(host: &str, instance: &Instance) -> String {
    let (name, data_dir) = (instance.text("name").unwrap_or("default"), instance.data_dir.display());
    format!("member {name} on {host}, as {}, in {data_dir}", instance.unit.as_deref().unwrap_or("a static pod"))
}

/// Whether the host has the name or the address of the member.
fn is_on(member: &Listed, host: &str) -> bool {
    let addresses = member.peer_urls.iter().filter_map(|url| Some(parts(url).ok()?.1));
    addresses.chain([member.name.clone()]).any(|name| name == host)
}

/// The variables of a member whose host says nothing, with the settings of another one.
fn like(model: &Object, member: &Listed) -> Object {
    let mut variables = model.clone();
    variables.insert("etcd_name".into(), json!(member.name));
    if let Some((_, address, port)) = member.peer_urls.first().and_then(|url| parts(url).ok()) {
        variables.insert("etcd_address".into(), json!(address));
        variables.insert("etcd_peer_port".into(), json!(port));
    }
    variables
}
