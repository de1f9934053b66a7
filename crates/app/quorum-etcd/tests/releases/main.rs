//! This release against the recorded ones in `testbed/releases`: what they wrote still opens.

#![expect(clippy::unwrap_used, reason = "helpers of tests")]

/// Recordings, on a member and in a destination.
mod recordings;
/// The files on a member.
mod stored;

use assert_cmd::Command;
use etcd_releases::Release;
use serde_json::Value;

const EXECUTABLE: &str = env!("CARGO_BIN_EXE_quorum-etcd");

fn releases() -> Vec<Release> {
    let releases = etcd_releases::releases().unwrap();
    assert!(!releases.is_empty());
    releases
}

fn call(module: &str, options: &Value) -> Value {
    let output = Command::new(EXECUTABLE).args([module, "-"]).write_stdin(options.to_string()).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap()
}
