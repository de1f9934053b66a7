//! The executable as people and as Ansible call it.

#![expect(clippy::unwrap_used, reason = "helpers of tests")]

/// The commands that messages suggest.
mod advice;
/// As Ansible calls it: option files, control arguments, results.
mod ansible;
/// By hand: help, documentation, mistakes on the command line.
mod by_hand;
/// Panics.
mod defect;
/// The examples in the documentation.
mod examples;
/// What depends on the host: systemd, and the files a member was started with.
mod host;
/// What must not be seen.
mod secrets;
/// Calls of the executable.
mod support;
/// The tags that Ansible lists.
mod tags;

use serde_json::{Value, json};
use std::path::Path;
use support::{call, program, quorum_etcd, result};
use tempfile::TempDir;

/// Options of `etcd_conf` that anyone may carry out: one file in a directory of its own.
fn one_file(directory: &TempDir, content: &str) -> Value {
    let (owner, group) = owner(directory.path());
    let path = directory.path().join("file");
    json!({ "files": [{ "path": path, "content": content, "owner": owner, "group": group, "mode": "0600" }] })
}

fn owner(path: &Path) -> (String, String) {
    use std::os::unix::fs::MetadataExt;
    let metadata = path.metadata().unwrap();
    (metadata.uid().to_string(), metadata.gid().to_string())
}
