//! The executable with real etcd servers.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod alerts;
mod command_line;
mod scripts;
mod secrets;
#[path = "../calls/support.rs"]
mod support;
