//! Ordinary changes of a cluster with timers and applications, and the runs that the manual has for them.

use setup::{Account, Series, Setup};
use std::fmt;

/// Random sequences.
pub mod generate;
/// The runs of a step.
pub mod runs;
/// What the inventory says.
pub mod setup;
#[cfg(test)]
mod tests;

/// One thing that an operator changes. Hosts are named by their `etcd_seq`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// All members get the next client port. Unless the operator waits for Patroni to learn it, Patroni is restarted halfway.
    Port {
        /// Whether the operator waits, which takes minutes.
        waits: bool,
    },
    /// This member gets the next peer port.
    PeerPort(u8),
    /// This member's host gets a new address.
    Address(u8),
    /// A new password.
    Password(Account),
    /// The prefixes of an application and of a role, as the bits of [`Setup::grants`].
    Permissions(u8),
    /// A host becomes a member.
    Join(u8),
    /// A member is removed.
    Leave(u8),
    /// The quota in GiB.
    Quota(u8),
    /// A new CA replaces the old one.
    Authority,
    /// An upgrade or a downgrade.
    Release(Series),
    /// From root to a user with sudo, or back.
    Login,
}

impl Change {
    /// The inventory after it.
    #[must_use]
    pub fn applied(self, before: &Setup) -> Setup {
        let mut setup = before.clone();
        match self {
            Self::Port { .. } => setup.hosts.iter_mut().for_each(|host| host.port += 100),
            Self::PeerPort(seq) => setup.host_mut(seq).peer_port += 100,
            Self::Address(seq) => {
                let last = setup.hosts.iter().map(|host| host.octet).max().unwrap_or_default();
                setup.host_mut(seq).octet = last.max(99) + 1;
            }
            Self::Password(account) => setup.passwords[account as usize] += 1,
            Self::Permissions(grants) => setup.grants = grants,
            Self::Join(seq) => drop(setup.members.insert(seq)),
            Self::Leave(seq) => drop(setup.members.remove(&seq)),
            Self::Quota(quota) => setup.quota = quota,
            Self::Authority => {}
            Self::Release(series) => (setup.series, setup.archive) = (series, true),
            Self::Login => setup.sudo = !setup.sudo,
        }
        setup
    }
}

/// What an operator changes at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// It decides which playbooks run.
    pub change: Change,
    /// Another edit of the inventory, which the same runs find there.
    pub beside: Option<Change>,
}

impl Step {
    /// The inventory after it.
    #[must_use]
    pub fn applied(self, before: &Setup) -> Setup {
        let setup = self.change.applied(before);
        self.beside.map_or_else(|| setup.clone(), |change| change.applied(&setup))
    }

    /// Whether members restart in a cluster that has no quorum without any of them.
    #[must_use]
    pub fn interrupts(self, before: &Setup) -> bool {
        let restarts = |change: Change| {
            matches!(
                change,
                Change::Port { .. } | Change::Address(_) | Change::Quota(_) | Change::Authority | Change::Release(_)
            )
        };
        self.applied(before).members.len() < 3 && (restarts(self.change) || self.beside.is_some_and(restarts))
    }
}

impl fmt::Display for Step {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:?}", self.change)?;
        self.beside.map_or(Ok(()), |change| write!(formatter, " and {change:?}"))
    }
}
