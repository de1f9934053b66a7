//! What a live test needs of the machine. If that is missing, the test fails and names the remedy.

use std::path::PathBuf;
use std::process::Command;

/// A command for a program of this Debian package.
///
/// # Panics
///
/// When the program is not installed.
#[must_use]
pub fn program(name: &str, package: &str) -> Command {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let directories = std::env::split_paths(&path).chain(["/usr/sbin", "/sbin"].map(PathBuf::from));
    let found = directories.map(|directory| directory.join(name)).find(|file| file.is_file());
    Command::new(found.unwrap_or_else(|| panic!("this test needs {name}: apt-get install {package}")))
}

/// Declares that the test mounts file systems, changes owners or switches users.
///
/// # Panics
///
/// When the user is not root.
#[track_caller]
pub fn require_root() {
    assert!(nix::unistd::geteuid().is_root(), "this test needs root: run `make unit` as root");
}

/// Declares that the test needs more than Debian's etcd. In `testbed/unit debian` it then fails on every machine, and not only on one with
/// an empty cache.
pub(crate) fn require_others(what: &str, remedy: &str) {
    let is_debian = std::env::var_os("QUORUM_ETCD_TEST_SET").is_some_and(|set| set == "debian");
    assert!(!is_debian, "this test needs {what}, but `testbed/unit debian` has only Debian's etcd: {remedy}");
}
