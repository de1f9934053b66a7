//! What firewalld and ufw have in common.

use etcd_errors::Failure;
use etcd_facts::{Firewall, FirewallRule};
use etcd_os::programs::{self, quoted};
use itertools::Itertools;
use std::collections::BTreeSet;
use std::net::IpAddr;

pub(super) type Range = (u16, u16);

pub(super) type Rules = BTreeSet<FirewallRule>;

pub(super) const ALL: Range = (1, u16::MAX);

/// A call of the program that manages a firewall.
#[derive(Debug, derive_more::Display)]
#[display("{program} {}", arguments.iter().map(|word| quoted(word)).join(" "))]
pub struct FirewallCall {
    program: &'static str,
    arguments: Vec<String>,
}

impl FirewallCall {
    pub(super) fn new(program: &'static str, arguments: impl IntoIterator<Item = impl Into<String>>) -> Self {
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
pub trait ActiveFirewall {
    /// What plans need to know.
    fn facts(&self) -> Firewall;

    /// The calls that add those of the rules that are missing for an address, or else in the default zone.
    fn adding(&self, address: Option<IpAddr>, rules: &Rules) -> Vec<FirewallCall>;

    /// The calls that remove the rules with the mark, except for these.
    fn removing(&self, kept: &Rules) -> Vec<FirewallCall>;
}

/// A port, or a range with `-` or `:`.
pub(super) fn range(text: &str) -> Option<Range> {
    let (first, last) = text.split_once(['-', ':']).unwrap_or((text, text));
    first.parse().ok().zip(last.parse().ok())
}
