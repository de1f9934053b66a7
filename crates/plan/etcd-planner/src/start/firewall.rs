//! The ports of members that their host's firewall closes, and the rules that runs add and remove.

use super::action::Action;
use super::cluster::{ClusterStart, Scope};
use crate::common::cluster::non_empty;
use crate::common::steps::{Row, StepList};
use etcd_cluster::membership::address;
use etcd_errors::{Command, Findings, Refusal, refusal};
use etcd_facts::{Firewall, FirewallRule, Member};
use etcd_host::firewall;
use itertools::Itertools;
use serde::Serialize;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The ports of a member, and who connects to them.
#[derive(Clone, Debug, Serialize)]
struct Ports {
    address: IpAddr,
    client_port: u16,
    peer_port: u16,
    peers: Vec<IpAddr>,
}

impl Ports {
    fn rules(&self) -> BTreeSet<FirewallRule> {
        FirewallRule::of_member(self.client_port, self.peer_port, &self.peers)
    }
}

/// The option `state` of `etcd_firewall`.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Present,
    Pruned,
}

/// A call of `etcd_firewall` on a host.
#[derive(Debug, Serialize)]
pub(crate) struct Change {
    host: String,
    state: State,
    #[serde(flatten)]
    ports: Ports,
    /// The rules that it is known to add or remove.
    #[serde(skip)]
    rules: BTreeSet<FirewallRule>,
}

impl Change {
    fn row(&self) -> Option<Row> {
        let rules = self.rules.iter().join(", ");
        let (what, why) = match self.state {
            State::Present => ("add rules to its firewall", "it lacks"),
            State::Pruned => ("remove rules from its firewall", "it no longer needs"),
        };
        (!rules.is_empty()).then(|| Row::new(&self.host, what, format!("{why} {rules}")))
    }
}

impl ClusterStart<'_> {
    /// Refuses to give a closed host a member that others have to reach. For one that exists, has no peers, or does not start yet, it is
    /// a warning.
    pub(super) fn check_firewalls(&self, findings: &mut Findings) {
        let unopened = self.members_seen().filter(|(member, _)| needs_ports(self.scope) && !member.opens_firewall);
        for (member, seen) in unopened {
            let closed = seen.host.firewall.as_ref().and_then(|firewall| self.closed_ports(member, firewall));
            let is_new = self.scope.starts && seen.has_no_data();
            findings.refuse_if(is_new && self.cluster.members.len() > 1, closed);
        }
    }

    fn closed_ports(&self, member: &Member, firewall: &Firewall) -> Option<Refusal> {
        let (host, ports, zone) = (&member.host, self.ports(member)?, firewall.zone(member.address));
        let mut rules = ports.rules();
        rules.retain(|rule| zone.closes(rule.port));
        let closed = [(ports.client_port, "clients"), (ports.peer_port, "the other members")].into_iter();
        let closed = closed.filter(|(port, _)| rules.iter().any(|rule| rule.port == *port));
        let closed = non_empty(closed.map(|(port, whom)| format!("port {port} for {whom}")))?;
        Some(refusal!(PortClosed, host, open = Command::again().set("etcd_firewall", true);
            "{} on {host} closes {}: let runs open the ports with {open}, best in the inventory; or run there: {}",
            firewall.kind, closed.join(" and "), firewall::command(firewall.kind, zone, &rules)))
    }

    /// `None` if the member listens only on loopback.
    fn ports(&self, member: &Member) -> Option<Ports> {
        let others = self.cluster.members.iter().filter(|other| other.host != member.host);
        (!member.address.is_loopback()).then_some(Ports {
            address: member.address,
            client_port: port(member.listen_client_urls.first()?)?,
            peer_port: port(&member.listen_peer_url)?,
            peers: others.map(|other| other.peer_address.unwrap_or(other.address)).collect(),
        })
    }

    pub(super) fn firewall_changes(&self) -> Vec<Change> {
        let members = self.cluster.members.iter().filter(|member| needs_ports(self.scope) && member.opens_firewall);
        members.flat_map(|member| [self.addition(member), self.pruning(member)]).flatten().collect()
    }

    /// For a host of the run that lacks a rule, and for a member outside of it that a joining host has to reach.
    fn addition(&self, member: &Member) -> Option<Change> {
        let (host, ports) = (member.host.as_str(), self.ports(member)?);
        let rules = self.firewall(member).map(|firewall| &ports.rules() - &firewall.zone(member.address).rules);
        let rules = rules.unwrap_or_default();
        let is_reached = self.others.seen.contains_key(host) && !self.joining.entries.is_empty();
        (is_reached || !rules.is_empty()).then(|| Change { host: host.to_owned(), state: State::Present, ports, rules })
    }

    /// Only if the run leaves the member with its desired ports, and the inventory has all members of the running cluster.
    fn pruning(&self, member: &Member) -> Option<Change> {
        let ports = self.ports(member)?;
        let rules = &self.firewall(member)?.marked - &ports.rules();
        let knows_members = self.running().is_some() && self.not_in_the_inventory().is_none();
        let is_due = self.scope.steps.conf && self.scope.steps.launch && knows_members && !rules.is_empty();
        is_due.then(|| Change { host: member.host.clone(), state: State::Pruned, ports, rules })
    }

    fn firewall(&self, member: &Member) -> Option<&Firewall> {
        self.seen(member)?.host.firewall.as_ref()
    }

    /// One host of the run adds the rules of all. In a recovery, only those that join run this role.
    pub(super) fn change_firewalls(&self, steps: &mut StepList<Action>) {
        let mut hosts = self.joining.entries.keys().map(String::as_str).chain(self.seen.keys().copied());
        let Some(first) = hosts.next() else { return };
        for change in self.firewall_changes() {
            let step = match change.state {
                State::Present => steps.add(Action::OpenFirewall, first),
                State::Pruned => steps.add(Action::PruneFirewall, &change.host),
            };
            step.rows(change.row());
        }
    }
}

/// A run that installs etcd without starting it prepares a restore, which changes no firewall.
fn needs_ports(scope: Scope<'_>) -> bool {
    scope.starts || scope.steps.install
}

fn port(url: &str) -> Option<u16> {
    address::parts(url).ok().map(|(_, _, port)| port)
}
