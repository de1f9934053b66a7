//! Interrupted runs.

use super::{me, run, run_thrice};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

const DIRECTORY: &str = "QUORUM_TEST_DIRECTORY";
/// Large enough to interrupt a run while it writes.
const LENGTH: usize = 2_000_000;

fn options(directory: &Path, letter: char) -> Value {
    let (owner, group) = me();
    let text: String = std::iter::repeat_n(letter, LENGTH).collect();
    json!({
        "files": [
            { "path": directory.join("one"), "content": text, "owner": owner, "group": group },
            { "path": directory.join("two"), "content": text, "owner": owner, "group": group },
        ],
    })
}

/// After an interruption at any point, all files are complete, and the next run deletes temporary files.
#[test]
fn an_interrupted_run_leaves_no_incomplete_file() {
    // The test starts itself again as the process to kill, which never leaves this loop.
    if let Some(directory) = std::env::var_os(DIRECTORY).map(PathBuf::from) {
        for letter in ['a', 'b'].into_iter().cycle() {
            run(options(&directory, letter)).unwrap();
        }
    }
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    run(options(directory.path(), 'a')).unwrap();
    let others = || {
        let all = fs::read_dir(directory.path()).unwrap().map(|entry| entry.unwrap().file_name());
        all.filter(|name| name != "one" && name != "two").collect::<BTreeSet<_>>()
    };
    let mut killed = 0;
    for round in 0..40 {
        // Enough runs were killed while they wrote.
        if killed >= 3 {
            break;
        }
        let mut child = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "killed::an_interrupted_run_leaves_no_incomplete_file"])
            .env(DIRECTORY, directory.path())
            .stdout(Stdio::null())
            .spawn()
            .unwrap();
        // Waits for a new temporary file. Those of earlier runs may still exist.
        let left = others();
        while others().is_subset(&left) {
            assert!(child.try_wait().unwrap().is_none(), "round {round}: the writer has exited");
        }
        std::thread::sleep(Duration::from_micros((round * 733) % 7_000));
        child.kill().unwrap();
        child.wait().unwrap();
        for name in ["one", "two"] {
            let content = fs::read(path(name)).unwrap();
            assert!(content.len() == LENGTH && content.iter().all(|letter| *letter == content[0]), "round {round}");
        }
        killed += usize::from(!others().is_empty());
    }
    // Otherwise the test would prove nothing.
    assert!(killed > 0, "no run was killed while it wrote");
    run_thrice(&options(directory.path(), 'c'));
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
}
