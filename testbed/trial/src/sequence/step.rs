//! The steps of a sequence.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

/// Hosts by their numbers, counted from 1.
pub type Hosts = BTreeSet<u8>;

/// One step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A run of a playbook; if there is a time, a run that is killed after it comes first.
    Run(Run, Option<Duration>),
    /// The host's data and configuration are deleted.
    Wipe(u8),
    /// The host gets a new disk with only the operating system.
    Replace(u8),
    /// The host loses power.
    PowerCut(u8),
    /// All these hosts boot again.
    PowerOn(Hosts),
    /// The network cable is unplugged.
    Cut(u8),
    /// All these cables are plugged in again.
    Reconnect(Hosts),
}

/// One run of a playbook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Run {
    /// Hosts join, or are promoted: `etcd.yml -l HOSTS -e etcd_init=existing`.
    Add(Hosts),
    /// A host joins as a permanent learner.
    Learn(u8),
    /// Hosts leave: `etcd-rm.yml -l HOSTS`.
    Remove(Hosts),
    /// `etcd.yml` for the whole inventory.
    Refresh,
}

impl Run {
    /// The hosts of its limit; none without a limit.
    #[must_use]
    pub fn hosts(&self) -> Hosts {
        match self {
            Self::Add(hosts) | Self::Remove(hosts) => hosts.clone(),
            Self::Learn(host) => Hosts::from([*host]),
            Self::Refresh => Hosts::new(),
        }
    }
}

impl Step {
    /// Whether the step reduces the cluster's redundancy.
    #[must_use]
    pub fn is_fault(&self) -> bool {
        matches!(self, Self::Wipe(_) | Self::Replace(_) | Self::PowerCut(_) | Self::Cut(_))
    }
}

impl fmt::Display for Run {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(hosts) => write!(out, "add {}", listed(hosts)),
            Self::Learn(host) => write!(out, "add {host} as learner"),
            Self::Remove(hosts) => write!(out, "remove {}", listed(hosts)),
            Self::Refresh => write!(out, "refresh"),
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run(run, None) => write!(out, "{run}"),
            Self::Run(run, Some(after)) => write!(out, "{run} (killed after {} ms, and again)", after.as_millis()),
            Self::Wipe(host) => write!(out, "wipe {host}"),
            Self::Replace(host) => write!(out, "replace {host}"),
            Self::PowerCut(host) => write!(out, "power-cut {host}"),
            Self::PowerOn(hosts) => write!(out, "power-on {}", listed(hosts)),
            Self::Cut(host) => write!(out, "cut {host}"),
            Self::Reconnect(hosts) => write!(out, "reconnect {}", listed(hosts)),
        }
    }
}

/// The numbers, separated by commas.
#[must_use]
pub fn listed(hosts: &Hosts) -> String {
    hosts.iter().map(u8::to_string).collect::<Vec<_>>().join(",")
}
