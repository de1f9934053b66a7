//! What starts and stops a member. This file selects the kind, and callers ask a [`Supervisor`].
//!
//! A supervisor does not know the cluster. Its caller decides whether the member may go down, and finds out whether it serves.

/// Connections that keep a member from exiting.
mod dead_peers;
/// A static pod of kubeadm.
mod static_pod;
/// The interface.
mod supervisor;
/// A unit of systemd, whoever has written it.
mod systemd;

pub use supervisor::{Definition, Exit, Log, Phase, State, Supervisor};
pub use systemd::Systemd;

use etcd_host::kubernetes::{MemberPod, kubelet};
use static_pod::StaticPod;
use std::path::Path;

/// The name of a member's unit, unless a task names another one.
pub const USUAL_UNIT: &str = "etcd";

/// The supervisor of the member that a task means by this unit and, if it has one, this data directory.
#[must_use]
pub fn select(unit: &str, data_dir: Option<&Path>) -> Box<dyn Supervisor> {
    match unit {
        kubelet::UNIT => Box::new(StaticPod::default()),
        USUAL_UNIT if data_dir.map_or_else(MemberPod::find, MemberPod::with_data).is_some() => {
            Box::new(StaticPod::default())
        }
        _ => Box::new(Systemd::new(unit)),
    }
}

/// The supervisor of the host's usual member.
#[must_use]
pub fn of_host() -> Box<dyn Supervisor> {
    select(USUAL_UNIT, None)
}
