//! The executable with real etcd servers.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod alerts;
mod command_line;
mod secrets;
#[path = "../calls/support.rs"]
mod support;
