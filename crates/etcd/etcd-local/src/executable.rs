//! Asks an executable of etcd for its version.

use etcd_config::version::Version;
use etcd_os::log::Logged;
use std::path::Path;
use std::process::Command;

/// The version of an etcd executable. `None` if its output has none. This takes about 15 ms.
#[must_use]
pub fn etcd_version(binary: &Path) -> Option<Version> {
    let output = Command::new(binary).arg("--version").env_clear().logged().output().ok()?;
    Version::from_output(&String::from_utf8_lossy(&output.stdout))
}
