//! Checks the hosts: privileges, machine identity, other etcd instances, drop-ins, addresses and mounts. Problems are
//! reported before anything is written on any host.

/// Repairs of members that a script or a container runs.
mod by_hand;
/// Expired certificates of another installer.
mod certificates;
/// What all checks of a host begin with.
mod check;
/// Drop-ins of the unit.
mod drop_ins;
/// The release that the unit starts.
mod executable;
/// Other instances of etcd.
mod foreign;
/// Files of others, and the directories on the way.
pub(crate) mod paths;
/// Addresses and directories of a member.
mod places;
/// Members whose directories the inventory has changed.
mod relocated;
/// Members with another scheme than the inventory.
mod schemes;
/// The member that a package starts.
mod standalone;
/// Members that are down, and not in the inventory.
mod stopped;
/// Members that another tool configures.
mod supervised;

pub(crate) use by_hand::{JOIN, RESTORE};
pub(crate) use certificates::expired_files;
pub(crate) use check::{Purpose, WITHOUT_TAKEOVER, takeover};
pub(crate) use executable::{other_release, replaced_release};
pub(crate) use foreign::replaced;
pub(crate) use schemes::{is_http, plain};
pub(crate) use standalone::standalone;
pub(crate) use stopped::stopped;

use super::answers::HostResults;
use super::cluster::{ClusterFacts, non_empty};
use check::{HostCheck, UNIT, checks};
use etcd_errors::{Refusal, listed, refusal};
use etcd_facts::{Machine, Part, Supervised};

/// Finds the problems of a cluster's hosts.
pub(crate) fn problems(facts: &ClusterFacts<'_>, purpose: Purpose) -> Vec<Refusal> {
    let keeps_data = |check: &HostCheck<'_>| purpose.writes() && check.member.clean != Some(true);
    let suspect = checks(facts).filter(|check| check.is_unmanaged() || keeps_data(check));
    let mut problems = Vec::from_iter(suspect.filter_map(|check| standalone(facts.cluster, check.member, check.seen)));
    if !problems.is_empty() {
        return problems;
    }

    let repairs = purpose == Purpose::Repair;
    for check in checks(facts) {
        if let Some(problem) = check.not_root() {
            // Without root, the facts are incomplete.
            problems.push(problem);
            continue;
        }
        if let Some(own) = check.seen.supervised().filter(|_| repairs) {
            problems.extend(check.supervised_problems(own));
            continue;
        }
        problems.extend(check.without_manifest().filter(|_| repairs && facts.is_kubeadm()));
        if check.is_unmanaged() {
            continue;
        }
        problems.extend(check.problems_of_ours(purpose));
    }

    problems.extend(expired_files(facts).filter(|_| repairs));
    let others = checks(facts).filter(|check| !(repairs && check.seen.is_supervised()));
    let unmanaged =
        of_other_installer(&facts.cluster.name, &Vec::from_iter(others)).map(|usual| or_repair(facts, usual));
    let moves =
        purpose == Purpose::Converge && facts.cluster.members.iter().all(|member| member.security.plain_clients);
    problems.extend(plain(facts).filter(|_| !moves || unmanaged.is_some()).or(unmanaged));
    problems.extend(schemes::weakened(facts));
    problems
}

/// Refuses to change members that another installer has set up.
pub(crate) fn not_taken_over(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    of_other_installer(&facts.cluster.name, &Vec::from_iter(checks(facts))).map(|usual| or_repair(facts, usual))
}

/// The steps for a person, if another installer's cluster needs those first. Otherwise the usual advice.
pub(crate) fn or_repair(facts: &ClusterFacts<'_>, usual: Refusal) -> Refusal {
    manual_repair(facts).unwrap_or(usual)
}

/// What only a person can repair in the cluster of another installer.
pub(crate) fn manual_repair(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    expired_files(facts).or_else(|| by_hand::repair_by_hand(facts))
}

/// What else works if their units start etcd itself.
const WITH_UNITS: &str = "restores, recovery, ";

fn of_other_installer(name: &str, checks: &[HostCheck<'_>]) -> Option<Refusal> {
    let supervised =
        Vec::from_iter(checks.iter().filter(|check| !check.seen.is_configurable() && check.is_unmanaged()));
    if let Some(Supervised { kind, tool, .. }) = supervised.first().and_then(|check| check.seen.supervised()) {
        let hosts: Vec<&str> = supervised.iter().map(|check| check.member.host.as_str()).collect();
        return Some(refusal!(NotTakenOver, hosts.join(",");
            "the members of cluster {name} on {} are {kind}s, so status, monitoring, backups, defragmentation, \
             reboots, restores and recovery work; use {tool} to add, remove, configure or upgrade them", listed(&hosts)));
    }
    if let Some(refusal) = foreign::dormant(name, checks).or_else(|| foreign::other_pod(name, checks)) {
        return Some(refusal);
    }
    let hosts = non_empty(checks.iter().filter(|check| check.is_unmanaged()).map(|check| check.member.host.as_str()))?;
    let repairs = if checks.iter().any(|check| check.seen.is_supervised()) { WITH_UNITS } else { "" };
    Some(refusal!(NotTakenOver, hosts.join(","), takeover = takeover(name);
        "another installer has set up the members of cluster {name} on {}, so only {repairs}{WITHOUT_TAKEOVER} work; all else needs a takeover: {takeover}",
        listed(&hosts)))
}

/// Warnings that every run repeats.
pub(crate) fn warnings(facts: &ClusterFacts<'_>) -> Vec<String> {
    let exposed = facts.seen.iter().filter_map(|(host, seen)| paths::exposed(host, seen));
    checks(facts).filter_map(|check| check.drop_ins()).chain(exposed).collect()
}

/// Warnings about drop-ins that remain after a removal.
pub(crate) fn left_drop_ins(facts: &ClusterFacts<'_>) -> Vec<String> {
    let left = checks(facts).filter_map(|check| Some((&check.member.host, check.own_drop_ins()?)));
    let warning =
        |(host, paths)| format!("drop-ins of {UNIT} stay on {host}, and apply to any later unit of that name: {paths}");
    left.map(warning).collect()
}

impl HostCheck<'_> {
    /// The problems of a host whose member this collection has set up, or is to set up.
    fn problems_of_ours(&self, purpose: Purpose) -> Vec<Refusal> {
        if let Some(problem) = self.relocated().or_else(|| self.relocated_by_tool()) {
            // All other facts are those of the wrong directory.
            return vec![problem];
        }

        let mut problems = Vec::new();
        let instances = self.foreign(purpose);
        if purpose == Purpose::Remove && instances.is_empty() && !self.uses_http() {
            problems.extend(paths::unwritable(self.member, self.seen, &[Part::Unit]));
        }
        problems.extend(instances);
        if purpose == Purpose::Upgrade {
            problems.extend(self.shared_executable());
            problems.extend(paths::unwritable(self.member, self.seen, &[Part::Release]));
        }
        if purpose != Purpose::Remove {
            problems.extend(paths::unstartable(self.member, self.seen));
            problems.extend(self.changed_by_drop_ins());
        }
        if purpose == Purpose::Repair {
            problems.extend(other_release(&self.member.host, self.seen));
            problems.extend(replaced_release(&self.member.host, self.seen));
        }
        if matches!(purpose, Purpose::Repair | Purpose::Upgrade) {
            problems.extend(paths::closed_configuration(self.member, self.seen));
        }
        if purpose.writes() {
            problems.extend(self.places());
        }
        problems.extend(self.in_memory(purpose));
        problems
    }

    fn not_root(&self) -> Option<Refusal> {
        let uid = self.seen.host.uid;
        (uid != 0).then(|| {
            refusal!(NotRoot, self.member.host;
                "{} was inspected as user {uid}, who can neither read nor change a member's files: run as root (ansible_become: true in the inventory, or become: true in a play of your own)",
                self.member.host)
        })
    }
}

/// Finds hosts of the run that are the same machine.
pub(crate) fn one_machine(observed: &HostResults) -> Vec<Refusal> {
    let machines: Vec<(&str, &Machine)> =
        observed.found.iter().map(|(host, seen)| (host.as_str(), &seen.host.machine)).collect();
    let mut problems = Vec::new();
    let mut named: Vec<&str> = Vec::new();
    for (host, machine) in &machines {
        let same = machines.iter().filter(|(_, other)| machine.is(other) == Some(true)).map(|(name, _)| *name);
        let names: Vec<&str> = same.collect();
        if names.len() < 2 || named.contains(host) {
            continue;
        }
        named.extend(&names);
        problems.push(refusal!(SameMachine, names.join(",");
            "{} are the same machine (machine-id {}), which can have only one member: correct ansible_host, or give each member its own machine",
            names.join(" and "), machine.id.known().map_or("unknown", String::as_str)));
    }
    problems
}
