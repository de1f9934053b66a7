//! Each budget fails right above its limit: the sizes here, and the counts of `.ci/budgets`.

use super::{MAX_STAGE, check_stage, check_tarball};
use crate::root;
use std::fs;
use std::process::Command;

/// Whether `.ci/budgets` passes after that many starts of playbooks and compilations of one crate.
fn is_within(suite: &str, playbooks: usize, compilations: usize) -> bool {
    let counts = tempfile::tempdir().unwrap();
    fs::write(counts.path().join("playbooks"), "default\n".repeat(playbooks)).unwrap();
    fs::write(counts.path().join("without-play"), "").unwrap();

    let run = |script: &str, arguments: &[&str]| {
        let mut command = Command::new(root().join(script));
        command.args(arguments).env("QUORUM_ETCD_COUNTS", counts.path()).env_remove("TARGET");
        command.output().unwrap().status.success()
    };
    let compile = |source, emit| assert!(run(".ci/counting/rustc", &["true", source, emit]));

    for _ in 0..compilations {
        compile("crates/ours/src/lib.rs", "--emit=dep-info,metadata,link");
    }
    // Neither Clippy's checks nor the crates of others count.
    for _ in 0..4 {
        compile("crates/ours/src/lib.rs", "--emit=dep-info,metadata");
        compile("/registry/theirs/src/lib.rs", "--emit=dep-info,metadata,link");
    }
    run(".ci/budgets", &[suite])
}

#[test]
fn one_more_playbook_or_compilation_fails() {
    assert!(is_within("test", 25, 2));
    assert!(!is_within("test", 26, 2));

    assert!(is_within("run", 180, 3));
    assert!(!is_within("run", 181, 3));
    assert!(!is_within("run", 180, 4));
}

#[test]
fn a_counter_that_has_seen_nothing_fails() {
    assert!(!is_within("run", 0, 3));
    assert!(!is_within("run", 180, 0));
}

#[test]
fn one_more_byte_fails() {
    let mut printed = Vec::new();
    check_tarball(18_000_000, &mut printed).unwrap();
    check_tarball(18_000_001, &mut printed).unwrap_err();
    check_stage(MAX_STAGE, &mut printed).unwrap();
    check_stage(MAX_STAGE + 1, &mut printed).unwrap_err();

    assert_eq!(String::from_utf8(printed).unwrap().matches("count: ").count(), 4);
}
