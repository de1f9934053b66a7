//! Compares the output of check mode with that of the real run.

use crate::case::Case;
use crate::checks::regex;
use anyhow::{Result, ensure};
use std::collections::BTreeSet;

/// Both have to change the same hosts in the same tasks, and with `--diff` the same files.
pub(crate) fn compare(case: &Case, check_mode: &str, real: &str) -> Result<()> {
    let (predicted, mut done) = (changes(check_mode), changes(real));
    if let Some(follows) = &case.follows {
        let follows = regex(follows)?;
        done.retain(|change| follows.find(change).is_none());
    }
    ensure!(predicted == done, "check mode has predicted {predicted:#?}\nand the run has changed {done:#?}");

    if case.args.iter().any(|argument| argument == "--diff") {
        let (predicted, written) = (files(check_mode), files(real));
        ensure!(predicted == written, "check mode has shown {predicted:#?}\nand the run has written {written:#?}");
    }
    Ok(())
}

/// `TASK on HOST` for each change, sorted.
fn changes(output: &str) -> Vec<String> {
    let mut changes = Vec::new();
    let mut task = String::new();
    for line in output.lines() {
        if let Some((name, _)) = line.strip_prefix("TASK [").and_then(|rest| rest.rsplit_once(']')) {
            // Check mode starts no member ahead of the others.
            task = name.replace("Start the first member of a new cluster", "Start the member and wait until it serves");
        } else if let Some((host, _)) = line.strip_prefix("changed: [").and_then(|rest| rest.split_once([']', ' '])) {
            changes.push(format!("{task} on {host}"));
        }
    }

    // Check mode signs nothing, because it has no request.
    changes.retain(|change| !change.contains("Sign the certificate on the controller"));
    changes.sort();
    changes
}

/// Without the key, which has another name until it has a certificate.
fn files(output: &str) -> BTreeSet<&str> {
    let paths = output.lines().filter_map(|line| Some(line.split_once("+++ after: ")?.1));
    paths
        .filter(|path| !path.starts_with("/etc/etcd/server.key") && !path.starts_with("/etc/etcd/.server.key"))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PREDICTED: &str = "TASK [Write] ***\n+++ after: /etc/one\nchanged: [a]\nchanged: [b -> localhost]\nok: [c]\n";

    #[test]
    fn each_change_of_each_host_is_predicted() {
        assert_eq!(changes(PREDICTED), ["Write on a", "Write on b"]);

        let more = format!("{PREDICTED}TASK [Copy] ***\nchanged: [a] => (item=1)\n");
        assert!(compare(&Case::default(), PREDICTED, &more).is_err());
        assert!(compare(&Case::default(), &more, PREDICTED).is_err());
        compare(&Case { follows: Some("^Copy".into()), ..Case::default() }, PREDICTED, &more).unwrap();
    }

    #[test]
    fn with_a_diff_each_file_is_predicted() {
        let case = Case { args: vec!["--diff".into()], ..Case::default() };
        assert!(compare(&case, PREDICTED, &PREDICTED.replace("one", "two")).is_err());
        compare(&case, PREDICTED, &format!("{PREDICTED}+++ after: /etc/etcd/.server.key.new\n")).unwrap();
    }
}
