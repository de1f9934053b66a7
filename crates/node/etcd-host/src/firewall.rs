//! The host's firewalld or ufw: which ports it certainly closes, and the commands that open and close one.
//!
//! A rule that is not understood counts as opening all ports, so that no working host is refused. The rules that runs add have a mark,
//! and no others are removed.

use etcd_errors::Failure;
use etcd_facts::{Firewall, FirewallKind, FirewallRule, Zone};
use etcd_os::programs::{self, quoted};
use firewalld::Firewalld;
use itertools::Itertools;
use std::collections::BTreeSet;
use std::net::IpAddr;
use ufw::Ufw;

/// Its zones, and rich rules.
mod firewalld;
/// Its status, and rules with comments.
mod ufw;

type Range = (u16, u16);
type Rules = BTreeSet<FirewallRule>;

const ALL: Range = (1, u16::MAX);

/// A call of the program that manages a firewall.
#[derive(Debug, derive_more::Display)]
#[display("{program} {}", arguments.iter().map(|word| quoted(word)).join(" "))]
pub struct Call {
    program: &'static str,
    arguments: Vec<String>,
}

impl Call {
    fn new(program: &'static str, arguments: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self { program, arguments: arguments.into_iter().map(Into::into).collect() }
    }

    /// Runs it, and returns its output.
    ///
    /// # Errors
    ///
    /// Fails with its message.
    pub fn run(&self) -> Result<String, Failure> {
        let what = format!("run {self}");
        programs::run(programs::command(self.program).args(&self.arguments))
            .map_err(|error| Failure::io(&what, error))?
            .map_err(|said| Failure::io(what, said.replace('\n', " ")))
    }
}

/// An active firewall, with the rules that it had when it was read.
pub trait Active {
    /// What plans need to know.
    fn facts(&self) -> Firewall;

    /// The calls that add those of the rules that are missing for an address, or else in the default zone.
    fn adding(&self, address: Option<IpAddr>, rules: &Rules) -> Vec<Call>;

    /// The calls that remove the rules with the mark, except for these.
    fn removing(&self, kept: &Rules) -> Vec<Call>;
}

/// `None` if no firewall is active. Asking one takes up to a second.
///
/// # Errors
///
/// Fails with the message of its program.
pub fn active() -> Result<Option<Box<dyn Active>>, Failure> {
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

/// A port, or a range with `-` or `:`.
fn range(text: &str) -> Option<Range> {
    let (first, last) = text.split_once(['-', ':']).unwrap_or((text, text));
    first.parse().ok().zip(last.parse().ok())
}
