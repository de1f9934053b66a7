//! The module with real etcd servers and mounted file systems.

mod catalogue;
mod mounts;
mod peers;
mod servers;
#[path = "../../../../modules/etcd_conf/tests/it/support.rs"]
mod support;
mod trying;

use support::{checked, me, names, options, run, run_thrice};
