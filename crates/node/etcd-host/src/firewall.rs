//! The host's firewalld or ufw: which ports it certainly closes, and the commands that open and close one.
//!
//! A rule that is not understood counts as opening all ports, so that no working host is refused. The rules that runs add have a mark,
//! and no others are removed.

use etcd_errors::Failure;
use etcd_facts::{Firewall, FirewallKind, Zone};
use firewalld::Firewalld;
use interface::Rules;
use itertools::Itertools;
use ufw::Ufw;

/// Its zones, and rich rules.
mod firewalld;
/// What both have in common.
mod interface;
/// Its status, and rules with comments.
mod ufw;

pub use interface::{ActiveFirewall, FirewallCall};

/// `None` if no firewall is active. Asking one takes up to a second.
///
/// # Errors
///
/// Fails with the message of its program.
pub fn active() -> Result<Option<Box<dyn ActiveFirewall>>, Failure> {
    if let Some(firewalld) = Firewalld::read()? {
        return Ok(Some(Box::new(firewalld)));
    }
    let Some(ufw) = Ufw::read()? else { return Ok(None) };
    Ok(Some(Box::new(ufw)))
}

/// `None` if no firewall is active, or it cannot be asked.
#[must_use]
pub fn observe() -> Option<Firewall> {
    Some(active().ok()??.facts())
}

/// The command line with which a user adds these rules. They get no mark, because they are the user's.
#[must_use]
pub fn command(kind: FirewallKind, zone: &Zone, rules: &Rules) -> String {
    let calls = match kind {
        FirewallKind::Firewalld => firewalld::for_user(zone.name.as_deref(), rules),
        FirewallKind::Ufw => ufw::for_user(rules),
    };
    calls.iter().join(" && ")
}
