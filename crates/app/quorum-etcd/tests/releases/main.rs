//! This release against the recorded ones in `testbed/releases`: what was written against them works, and what they wrote loads.

#![expect(clippy::unwrap_used, reason = "helpers of tests")]

/// Tasks for earlier releases.
mod calls;
/// Recordings, on a member and in a destination.
mod recordings;
/// The files on a member.
mod stored;

use etcd_releases::{Interface, Release, Sources};
use std::path::Path;

const EXECUTABLE: &str = env!("CARGO_BIN_EXE_quorum-etcd");

fn releases() -> Vec<Release> {
    let releases = etcd_releases::releases().unwrap();
    assert!(!releases.is_empty());
    releases
}

fn today() -> Interface {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let (collection, roles) = (&root.join("collection"), &root.join("roles"));
    Sources { collection, roles, executable: Path::new(EXECUTABLE) }.interface().unwrap()
}

/// What was given up because it was not safe. The changelog has the upgrade step for each.
const GIVEN_UP: &[&str] = &[
    r#"lost: variable etcd etcd_root_password: default "Etcd.Root""#,
    "lost: option etcd_auth numbered_users: default false",
];

#[test]
fn the_public_interface_only_grows() {
    let today = today();
    let mut breaks = Vec::new();
    for release in releases() {
        breaks.extend(today.breaks(&release.interface).iter().map(|one| format!("{}: {one}", release.name)));
    }
    breaks.retain(|line| !GIVEN_UP.iter().any(|given_up| line.ends_with(given_up)));
    assert!(breaks.is_empty(), "rename only with an alias, and run cargo xtask docs:\n{}", breaks.join("\n"));
}

#[test]
fn ansible_lists_every_tag_of_the_main_role() {
    let today = today().to_string();
    let tags = today.lines().filter(|fact| fact.starts_with("tag etcd ") && !fact.contains(':'));
    for tag in tags {
        assert!(
            today.contains(&format!("{tag}: listed\n")),
            "add it to the task that ends a run without changes: {tag}"
        );
    }
}
