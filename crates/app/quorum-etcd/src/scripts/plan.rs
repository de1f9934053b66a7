//! Plans the calls of playbooks from the arguments and the inventory. Pure.

use crate::scripts::action::Action;
use crate::scripts::inventory::{Cluster, Inventory, Member};
use crate::scripts::request::Request;
use crate::scripts::target::{self, Chosen};
use etcd_errors::{Playbook, did_you_mean};
use itertools::Itertools;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The calls of playbooks, and what they change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Plan {
    pub(crate) action: Action,
    /// The clusters that change, sorted by name.
    pub(crate) changes: Vec<Change>,
    /// Members that are no longer in the inventory.
    pub(crate) gone: Option<Gone>,
    /// Each runs only after the previous one has succeeded.
    pub(crate) runs: Vec<Run>,
}

/// One cluster that changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Change {
    pub(crate) cluster: String,
    /// The members that join, or are removed.
    pub(crate) chosen: Vec<Member>,
    /// The others.
    pub(crate) others: Vec<Member>,
}

impl Change {
    /// Whether all members are chosen.
    pub(crate) fn is_whole(&self) -> bool {
        self.others.is_empty()
    }
}

/// The hosts that join, or are removed.
pub(crate) fn hosts(changes: &[Change]) -> impl Iterator<Item = &str> {
    changes.iter().flat_map(|change| &change.chosen).map(|member| member.host.as_str())
}

/// Members to remove whose hosts are no longer in the inventory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Gone {
    pub(crate) cluster: String,
    pub(crate) addresses: Vec<IpAddr>,
    /// The cluster's remaining members.
    pub(crate) members: Vec<Member>,
}

/// One call of ansible-playbook, without the arguments that all calls have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Run {
    pub(crate) playbook: Playbook,
    pub(crate) words: Vec<String>,
}

impl Plan {
    /// The clusters that are removed as a whole.
    pub(crate) fn whole_clusters(&self) -> Vec<&str> {
        let removed = self.changes.iter().filter(|change| self.action == Action::Remove && change.is_whole());
        removed.map(|change| change.cluster.as_str()).collect()
    }
}

/// Plans what to run.
///
/// # Errors
///
/// All problems.
pub(crate) fn plan(request: &Request, inventory: &Inventory) -> Result<Plan, Vec<String>> {
    let mut problems = request.options.problems.clone();
    if inventory.problems.is_empty() && inventory.clusters.is_empty() {
        let hint = if request.inventories.is_empty() { "set the inventory with -i, or " } else { "" };
        problems.push(format!("the inventory has no hosts in a group named etcd: {hint}add the members to it"));
        return Err(problems);
    }
    problems.extend(inventory.problems.iter().cloned());
    let cluster = match &request.cluster {
        Some(name) => named_cluster(inventory, name, &mut problems),
        None => inventory.only_cluster(),
    };
    let (chosen, unknown) = target::choose(request, inventory, &mut problems);
    let chosen =
        if request.targets.is_empty() { whole_cluster(request, inventory, cluster, &mut problems) } else { chosen };
    let changes = changes(request, chosen, &mut problems);
    let gone =
        if unknown.is_empty() { None } else { gone(request, inventory, cluster, unknown, &changes, &mut problems) };
    let concerned = changes.iter().map(|change| &change.cluster).chain(gone.iter().map(|gone| &gone.cluster));
    for name in BTreeSet::from_iter(concerned) {
        problems.extend(inventory.clusters.get(name).into_iter().flat_map(|cluster| cluster.problems.iter().cloned()));
    }
    problems.extend(changes.iter().flat_map(|change| change_problems(request.action, change)));
    if !problems.is_empty() {
        return Err(problems);
    }
    let runs = runs(request, inventory, &changes, gone.as_ref());
    Ok(Plan { action: request.action, changes, gone, runs })
}

fn named_cluster<'a>(inventory: &'a Inventory, name: &str, problems: &mut Vec<String>) -> Option<&'a Cluster> {
    let found = inventory.clusters.get(name);
    if found.is_none() {
        let hint = did_you_mean(name, inventory.clusters.keys().map(String::as_str));
        problems.push(format!("there is no cluster {name}{hint} (the inventory has: {})", inventory.cluster_names()));
    }
    found
}

fn changes(request: &Request, chosen: Chosen<'_>, problems: &mut Vec<String>) -> Vec<Change> {
    let mut changes = Vec::new();
    for (name, (cluster, members)) in chosen {
        if let Some(wanted) = request.cluster.as_deref().filter(|wanted| *wanted != name) {
            let hosts = members.iter().map(|member| member.host.as_str()).join(", ");
            problems.push(format!("{hosts} is in cluster {name}, not in {wanted}: remove --cluster"));
        }
        let (chosen, others) = cluster.members.iter().cloned().partition(|member| members.contains(&member));
        changes.push(Change { cluster: name.to_owned(), chosen, others });
    }
    changes
}

/// Without addresses: the cluster of `--cluster`, or the only one; with `--yes` it must be named.
fn whole_cluster<'a>(
    request: &Request,
    inventory: &Inventory,
    cluster: Option<&'a Cluster>,
    problems: &mut Vec<String>,
) -> Chosen<'a> {
    if cluster.is_none() && request.cluster.is_none() && !inventory.clusters.is_empty() {
        problems.push(format!(
            "the inventory has several clusters, {}: choose one with --cluster NAME",
            inventory.cluster_names()
        ));
    }
    // A calling script may pass an empty list of addresses by mistake.
    if let (true, None, Some(cluster)) = (request.yes, &request.cluster, cluster) {
        problems.push(format!(
            "without addresses the whole cluster {0} would be removed, and --yes skips the countdown: add --cluster {0}, or the addresses of the members to remove",
            cluster.name
        ));
    }
    let whole = |cluster: &'a Cluster| (cluster.name.as_str(), (cluster, cluster.members.iter().collect()));
    cluster.map(whole).into_iter().collect()
}

/// The members that are no longer in the inventory.
fn gone(
    request: &Request,
    inventory: &Inventory,
    cluster: Option<&Cluster>,
    addresses: Vec<IpAddr>,
    changes: &[Change],
    problems: &mut Vec<String>,
) -> Option<Gone> {
    let texts = addresses.iter().join(", ");
    let Some(cluster) = cluster else {
        if request.cluster.is_none() {
            problems.push(format!("{texts} is not in the inventory{}, and it has several clusters, {}: set its cluster with --cluster NAME", target::near(inventory, &texts), inventory.cluster_names()));
        }
        return None;
    };
    // The address could belong to one of these.
    let hidden: Vec<&str> =
        cluster.members.iter().filter(|member| member.address.is_none()).map(|member| member.host.as_str()).collect();
    if !hidden.is_empty() {
        problems.push(format!("{texts} may be in the inventory, because the address of {} is unknown: set etcd_address, or use the host's name", hidden.join(", ")));
    }
    if changes.iter().any(|change| change.cluster == cluster.name && change.is_whole()) {
        problems.push(format!("the other arguments are all members in the inventory, so the whole cluster {} would be removed, and {texts} with it: remove {texts} from the arguments", cluster.name));
    }
    let leaves = |member: &Member| changes.iter().any(|change| change.chosen.contains(member));
    let members = cluster.members.iter().filter(|member| !leaves(member)).cloned().collect();
    Some(Gone { cluster: cluster.name.clone(), addresses, members })
}

fn change_problems(action: Action, change: &Change) -> Vec<String> {
    let mut problems = Vec::new();
    if action == Action::Add && change.is_whole() {
        problems.push(format!(
            "the arguments are all members of cluster {}, so there is no running cluster to join: use only the new ones, \
             or run {} to create the cluster",
            change.cluster,
            Playbook::Etcd
        ));
    }
    for member in &change.chosen {
        let plain = |letter: char| letter.is_ascii_alphanumeric() || "_.-".contains(letter);
        if crate::scripts::address::parse(&member.host).is_none() && !member.host.chars().all(plain) {
            problems
                .push(format!("the name of host {:?} is a pattern for ansible-playbook -l: rename it", member.host));
        }
    }
    problems
}

fn runs(request: &Request, inventory: &Inventory, changes: &[Change], gone: Option<&Gone>) -> Vec<Run> {
    let hosts = hosts(changes).join(",");
    let pattern = |name: &str| inventory.clusters.get(name).map_or("", |cluster| cluster.pattern.as_str());
    let mut runs = Vec::new();
    let mut add = |playbook: Playbook, words: &[&str]| {
        let mut words: Vec<String> = words.iter().map(ToString::to_string).collect();
        if request.check {
            words.extend(["--check".to_owned(), "--diff".to_owned()]);
        }
        words.extend(request.options.words.iter().cloned());
        runs.push(Run { playbook, words });
    };
    // First, because such a member may be down and block the others.
    if let Some(gone) = gone {
        let members: Vec<String> = gone.addresses.iter().map(ToString::to_string).collect();
        let variable = serde_json::json!({ "etcd_rm_members": members }).to_string();
        add(Playbook::Remove, &["-l", pattern(&gone.cluster), "-e", &variable]);
    }
    match request.action {
        Action::Add => add(Playbook::Etcd, &["-l", &hosts, "-e", "etcd_init=existing"]),
        Action::Remove if request.targets.is_empty() && inventory.clusters.len() == 1 && request.cluster.is_none() => {
            add(Playbook::Remove, &[]);
        }
        Action::Remove if request.targets.is_empty() => {
            let groups = changes.iter().map(|change| pattern(&change.cluster)).join(",");
            add(Playbook::Remove, &["-l", &groups]);
        }
        Action::Remove if !changes.is_empty() => add(Playbook::Remove, &["-l", &hosts]),
        Action::Remove | Action::Status => {}
    }
    runs
}

#[cfg(test)]
#[path = "plan_properties.rs"]
mod properties;
#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
