//! Opens the ports of a member in firewalld or ufw, and removes the rules that it has added and that are no longer needed.

use etcd_errors::Failure;
use etcd_facts::{Context, Diff, FirewallRule, Outcome};
use etcd_host::firewall;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The options.
#[derive(Debug, Deserialize)]
pub struct FirewallParams {
    state: State,
    address: Option<IpAddr>,
    client_port: u16,
    peer_port: u16,
    peers: Vec<IpAddr>,
}

/// Adding and removing are separate, because a member needs its old rules until it has restarted.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Present,
    Pruned,
    Absent,
}

/// The result of a change to the firewall.
#[derive(Debug, Serialize)]
pub struct FirewallReport {
    /// The commands that were run.
    actions: Vec<String>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: FirewallParams, context: &Context) -> Result<Outcome<FirewallReport>, Failure> {
    let FirewallParams { state, address, client_port, peer_port, peers } = params;
    let rules = FirewallRule::of_member(client_port, peer_port, &peers);
    let calls = firewall::active()?.map_or_else(Vec::new, |active| match state {
        State::Present => active.adding(address, &rules),
        State::Pruned => active.removing(&rules),
        State::Absent => active.removing(&BTreeSet::new()),
    });
    let mut actions = Vec::new();
    for call in &calls {
        if !context.check_mode {
            call.run().map_err(|failure| failure.with("changed", !actions.is_empty()))?;
        }
        actions.push(call.to_string());
    }
    let mut outcome = Outcome::of(!actions.is_empty(), FirewallReport { actions });
    if outcome.changed {
        outcome.diff.push(Diff::of("firewall", String::new(), outcome.values.actions.join("\n") + "\n"));
    }
    Ok(outcome)
}
