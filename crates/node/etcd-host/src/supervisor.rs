//! What starts and stops a member. This file selects the kind, and callers ask a [`Supervisor`].
//!
//! A supervisor does not know the cluster. Its caller decides whether the member may go down, and finds out whether it serves.

/// Connections that keep a member from exiting.
mod dead_peers;
/// A unit of another installer, which stays as it is.
mod foreign_unit;
/// What every supervisor can do.
mod interface;
/// A static pod of kubeadm.
mod static_pod;
/// A unit of systemd, whoever has written it.
mod systemd;

pub use interface::{Definition, Exit, LogTail, ProcessPhase, SupervisedState, Supervisor};
pub use systemd::Systemd;

use etcd_errors::{Command, Playbook};
use etcd_facts::Supervised;
use foreign_unit::Foreign;
use std::path::Path;

/// The name of a member's unit, unless a task names another one.
pub const USUAL_UNIT: &str = "etcd";

/// The kinds besides systemd. A further one is a module, and an entry here.
fn kinds() -> Vec<Box<dyn Supervisor>> {
    vec![Box::new(static_pod::StaticPod::default())]
}

/// The supervisor of the member that a task means by this unit and, if it has one, this data directory.
#[must_use]
pub fn select(unit: &str, data_dir: Option<&Path>) -> Box<dyn Supervisor> {
    let has_data = |member: Supervised| data_dir.is_none_or(|data_dir| member.settings.data_dir == data_dir);
    let is_meant = |kind: &dyn Supervisor| match unit {
        USUAL_UNIT => kind.supervised().is_some_and(has_data),
        _ => kind.unit() == unit,
    };
    kinds().into_iter().find(|kind| is_meant(kind.as_ref())).unwrap_or_else(|| Box::new(Systemd::new(unit)))
}

/// The supervisor of the host's usual member.
#[must_use]
pub fn of_host() -> Box<dyn Supervisor> {
    select(USUAL_UNIT, None)
}

/// The supervisor for a repair of the member in this directory. It leaves the unit of another installer as it is.
#[must_use]
pub fn of_data(data_dir: &Path) -> Box<dyn Supervisor> {
    Foreign::find(data_dir).map_or_else(of_host, |unit| Box::new(unit))
}

/// The units of other installers that [`of_data`] would select, with the ones that are in use first.
#[must_use]
pub fn foreign_units() -> Vec<Box<dyn Supervisor>> {
    Foreign::all().into_iter().map(|unit| -> Box<dyn Supervisor> { Box::new(unit) }).collect()
}

/// How the host's member gets a quota that was raised in the inventory, with the command if a run does it.
#[must_use]
pub fn applying_quota() -> (String, Option<Command>) {
    let command = Playbook::Etcd.run().tag("etcd_config").tag("etcd_launch");
    let supervised = of_host().supervised().or_else(|| Foreign::all().first()?.supervised());
    let by_hand = supervised.map(|member| (member.applying_quota(), None));
    by_hand.unwrap_or_else(|| (format!("apply it with {command}"), Some(command)))
}
