//! The module with real etcd servers and mounted file systems.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod catalogue;
mod mounts;
mod peers;
mod servers;
#[path = "../it/support.rs"]
mod support;
mod trying;

use support::{checked, me, names, options, run, run_thrice};
