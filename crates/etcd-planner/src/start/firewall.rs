//! The ports of members that their host's firewall closes, and the rules that open them.

use super::{Action, ClusterStart, Scope};
use crate::steps::StepList;
use etcd_advice::{Command, Findings, Refusal, refusal};
use etcd_cluster::membership::address;
use etcd_facts::{DataState, Firewall, Member};
use etcd_host::firewall::{self, Rule};
use serde::Serialize;
use std::net::IpAddr;

/// The options of `etcd_firewall` for a host.
#[derive(Debug, Serialize)]
pub(crate) struct Opening {
    host: String,
    address: IpAddr,
    client_port: u16,
    peer_port: u16,
    peers: Vec<IpAddr>,
}

impl ClusterStart<'_> {
    /// Refuses to give a closed host a member that others have to reach. For one that exists, or has no peers, it is a warning.
    pub(super) fn check_firewalls(&self, scope: Scope<'_>, findings: &mut Findings) {
        for (member, seen) in self.members_seen().filter(|(member, _)| scope.starts && !member.opens_firewall) {
            let closed = seen.host.firewall.as_ref().and_then(|firewall| self.closed_ports(member, firewall));
            findings.refuse_if(seen.data.state == DataState::Absent && self.cluster.members.len() > 1, closed);
        }
    }

    fn closed_ports(&self, member: &Member, firewall: &Firewall) -> Option<Refusal> {
        let Opening { host, client_port, peer_port, peers, .. } = self.opening(member)?;
        let peers = peers.into_iter().map(|peer| Rule { port: peer_port, source: Some(peer) });
        let rules = [Rule { port: client_port, source: None }].into_iter().chain(peers);
        let rules: Vec<Rule> = rules.filter(|rule| firewall.closes(rule.port)).collect();
        let ports = [(client_port, "clients"), (peer_port, "the other members")].into_iter();
        let ports = ports.filter(|(port, _)| rules.iter().any(|rule| rule.port == *port));
        let ports: Vec<String> = ports.map(|(port, whom)| format!("port {port} for {whom}")).collect();
        (!ports.is_empty()).then(|| {
            refusal!(PortClosed, host, open = Command::again().set("etcd_firewall", true);
                "{} on {host} closes {}: let runs open the ports with {open}, best in the inventory; or run there: {}",
                firewall.kind, ports.join(" and "), firewall::command(firewall.kind, &rules))
        })
    }

    /// `None` if the member listens only on loopback.
    fn opening(&self, member: &Member) -> Option<Opening> {
        let others = self.cluster.members.iter().filter(|other| other.host != member.host);
        (!member.address.is_loopback()).then_some(Opening {
            host: member.host.clone(),
            address: member.address,
            client_port: port(member.listen_client_urls.first()?)?,
            peer_port: port(&member.listen_peer_url)?,
            peers: others.map(|other| other.peer_address.unwrap_or(other.address)).collect(),
        })
    }

    /// The rules for hosts of the run that have a firewall, and for the members that a joining host has to reach.
    pub(super) fn openings(&self, scope: Scope<'_>) -> Vec<Opening> {
        let members = self.cluster.members.iter().filter(|member| scope.starts && member.opens_firewall);
        let due = members.filter(|member| {
            let host = member.host.as_str();
            let is_reached = self.others.contains_key(host) && !self.joining.entries.is_empty();
            self.seen.get(host).map_or(is_reached, |seen| seen.host.firewall.is_some())
        });
        due.filter_map(|member| self.opening(member)).collect()
    }

    /// One host of the run takes the step for all. In a recovery, only those that join run this role.
    pub(super) fn open_firewalls(&self, scope: Scope<'_>, steps: &mut StepList<Action>) {
        let mut hosts = self.joining.entries.keys().map(String::as_str).chain(self.seen.keys().copied());
        if let Some(first) = hosts.next().filter(|_| !self.openings(scope).is_empty()) {
            steps.add(Action::OpenFirewall, first);
        }
    }
}

fn port(url: &str) -> Option<u16> {
    address::parts(url).ok().map(|(_, _, port)| port)
}
