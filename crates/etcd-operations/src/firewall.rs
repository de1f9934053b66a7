//! Opens the ports of a member in firewalld or ufw. It only adds rules, so it cannot cut a member or a client off.

use ansible_protocol::{Context, Diff, Failure, Outcome};
use etcd_facts::FirewallKind;
use etcd_host::facts::addresses;
use etcd_host::firewall::{self, Rule, call};
use etcd_host::programs::quoted;
use serde::Deserialize;
use std::net::IpAddr;

const FIREWALLD: &str = "firewall-cmd";
const UFW: &str = "ufw";

/// The options.
#[derive(Debug, Deserialize)]
pub struct Params {
    address: IpAddr,
    client_port: u16,
    peer_port: u16,
    peers: Vec<IpAddr>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let peers = params.peers.into_iter().map(|peer| Rule { port: params.peer_port, source: Some(peer) });
    let rules: Vec<Rule> = [Rule { port: params.client_port, source: None }].into_iter().chain(peers).collect();
    let (program, calls) = match firewall::active() {
        Some(FirewallKind::Firewalld) => (FIREWALLD, for_firewalld(&rules, params.address)?),
        Some(FirewallKind::Ufw) => (UFW, for_ufw(&rules)?),
        None => ("", Vec::new()),
    };
    let mut actions = Vec::new();
    for arguments in &calls {
        if !context.check_mode {
            let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
            call(program, &arguments).map_err(|failure| failure.with("changed", !actions.is_empty()))?;
        }
        actions.push(format!("{program} {}", Vec::from_iter(arguments.iter().map(|word| quoted(word))).join(" ")));
    }
    let mut outcome = Outcome::new(!actions.is_empty());
    if outcome.changed {
        outcome.diff.push(Diff::of("firewall", String::new(), actions.join("\n") + "\n"));
    }
    Ok(outcome.with("actions", actions))
}

/// Both configurations get the rules, because a reload would drop what others have added at runtime.
fn for_firewalld(rules: &[Rule], address: IpAddr) -> Result<Vec<Vec<String>>, Failure> {
    let interface = addresses::interface(address).map(|name| format!("--get-zone-of-interface={name}"));
    // It fails for an interface in no zone, to which the default zone applies.
    let zone =
        interface.and_then(|option| call(FIREWALLD, &[&option]).ok()).map(|zone| format!("--zone={}", zone.trim()));
    let mut calls = Vec::new();
    for configuration in [Some("--permanent"), None] {
        let place: Vec<&str> = configuration.into_iter().chain(zone.as_deref()).collect();
        let listed = call(FIREWALLD, &[&place[..], &["--list-all"]].concat())?;
        for option in rules.iter().map(|rule| rule.for_firewalld()).filter(|option| !is_listed(&listed, option)) {
            calls.push(place.iter().map(ToString::to_string).chain([option]).collect());
        }
    }
    Ok(calls)
}

/// Whether the listing of a zone has the port or the rich rule that the option adds.
fn is_listed(listing: &str, option: &str) -> bool {
    let value = option.split_once('=').map_or(option, |(_, value)| value);
    listing.lines().map(str::trim).any(|line| match line.strip_prefix("ports:") {
        Some(ports) => ports.split_whitespace().any(|port| port == value),
        None => line == value,
    })
}

fn for_ufw(rules: &[Rule]) -> Result<Vec<Vec<String>>, Failure> {
    let added = call(UFW, &["show", "added"])?;
    let added: Vec<&str> =
        added.lines().filter_map(|line| line.strip_prefix("ufw ")?.split(" comment ").next()).collect();
    let missing = rules.iter().map(|rule| rule.for_ufw()).filter(|rule| !added.contains(&rule.as_str()));
    Ok(missing.map(|rule| rule.split(' ').map(str::to_owned).collect()).collect())
}
