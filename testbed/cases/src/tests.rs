//! Whole cases, with the real prelude, in a checkout whose programs only note their calls. The scenarios have the real ones.

use crate::bed::{Bed, read};
use crate::case::Case;
use crate::step::{self, Audit, Steps};
use serde_json::{Value, json};
use std::process::Command;
use test_case::test_case;

/// A shell writes the programs, because a file that another test's fork holds open for writing cannot be started.
const CHECKOUT: &str = r#"
mkdir -p bed molecule/shared target/debug
printf '%s\nnote() { echo "$@" >>%s/bed/calls; }\n' "$0" "$PWD" >molecule/shared/prelude.sh
program() { printf '#!/bin/bash\ncd %s/bed\n%s\n' "$PWD" "$2" >$1; chmod +x $1; }
program molecule/shared/play 'echo play "$@" $SETTINGS >>calls; echo done; [[ $3 != write ]] || echo a file >facts; [[ $3 != fail ]]'
program molecule/shared/state 'cat facts'
program target/debug/etcd-audit 'echo audit "$@" >>calls; ! cat finding'
program target/debug/etcd-writer 'trap "cat report; exit" TERM; echo acknowledged >"${!#}"; while [[ -e calls ]]; do sleep 0.05; done'
touch bed/calls bed/facts
"#;

/// Returns the calls, and the error if there is one.
fn take(mut keys: Value, audit: Audit, steps: Steps) -> (Vec<String>, String) {
    let checkout = tempfile::tempdir().unwrap();
    let prelude = include_str!("../../../molecule/shared/prelude.sh");
    assert!(Command::new("bash").args(["-ec", CHECKOUT, prelude]).current_dir(&checkout).status().unwrap().success());
    let bed = Bed { checkout: checkout.path().into(), directory: checkout.path().join("bed") };

    keys["name"] = "it".into();
    let result = step::take(&bed, &Case::parse(&keys.to_string(), &[]).unwrap(), audit, steps);
    let calls = read(&bed.directory.join("calls")).unwrap().lines().map(str::to_owned).collect();
    (calls, result.err().map(|error| format!("{error:#}")).unwrap_or_default())
}

#[test]
fn the_parts_of_a_case_run_in_order() {
    let keys = json!({
        "set": {"etcd_port": 1}, "prepare": "note $(cat $BED_DIR/group_vars/etcd/etcd_port.yml)",
        "playbook": "other.yml", "args": ["$(it's)"], "settings": {"FORKS": 1, "STRATEGY": "free"},
        "restore": "note restore", "proves": "note $(printed)", "pending": true, "unscheduled": ["drill"],
    });
    let (calls, error) = take(keys, Audit::Changes, Steps::Main);

    assert_eq!(error, "");
    let (play, audit) =
        ("play bed other.yml $(it's) FORKS=1 STRATEGY=free", "audit bed --changes --pending --unscheduled=drill");
    assert_eq!(calls, ["etcd_port: 1", play, "restore", "done", audit]);
}

#[test_case(json!({"prepare": "false | cat; true"}), "prepare has ended"; "any command before")]
#[test_case(json!({"args": ["fail"]}), "unexpected exit code 1"; "the run")]
#[test_case(json!({"args": ["write"], "leaves": []}), "is: a file"; "a change")]
#[test_case(json!({"args": ["write"], "predicted": true}), "in check mode: is: a file"; "a change in check mode")]
#[test_case(json!({"proves": "test 1 = 2; true"}), "failed: test 1 = 2"; "any command afterwards")]
#[test_case(json!({"prepare": "echo a write is lost >$BED_DIR/finding"}), "a write is lost"; "the audit")]
fn a_failure_is_reported_and_the_hosts_are_restored(mut keys: Value, cause: &str) {
    keys["restore"] = "note restore".into();
    let (calls, error) = take(keys, Audit::All, Steps::Main);

    assert!(error.contains(cause), "{error}");
    assert!(calls.contains(&"restore".into()), "{calls:?}");
}

#[test]
fn commands_that_restore_can_fail_a_case() {
    assert!(take(json!({"restore": "false; true"}), Audit::Nothing, Steps::Main).1.contains("restore has ended"));
}

#[test_case(json!({}), Audit::Nothing; "a case outside of a journey")]
#[test_case(json!({"args": ["fail"], "fails": true}), Audit::All; "a refusal")]
#[test_case(json!({"unaudited": "nothing runs"}), Audit::All; "a reason")]
fn only_the_playbook_runs(keys: Value, audit: Audit) {
    let (calls, error) = take(keys, audit, Steps::All);
    assert_eq!((calls.len(), error.as_str()), (1, ""));
}

#[test]
fn make_test_all_has_further_cases_and_whole_audits() {
    let keys = json!({"in_test_all": "the planner's tests"});
    assert_eq!(take(keys.clone(), Audit::Changes, Steps::Main).0, [""; 0]);
    assert_eq!(take(keys, Audit::Changes, Steps::All).0, ["play bed etcd.yml", "audit bed"]);
}

#[test_case(20, 0, &[], true; "all are there")]
#[test_case(19, 0, &[], false; "too few")]
#[test_case(20, 1, &[], false; "one failed")]
#[test_case(20, 0, &[7], false; "one is lost")]
fn writes_are_checked(acknowledged: u32, failed: u32, lost: &[u32], passes: bool) {
    let report = json!({"acknowledged": acknowledged, "failed": failed, "lost": lost});
    let keys =
        json!({"writer": ["a"], "connects": "--endpoints a", "prepare": format!("echo '{report}' >$BED_DIR/report")});

    let expected = if passes { String::new() } else { format!("results of the writes: {report}") };
    assert_eq!(take(keys, Audit::Nothing, Steps::Main).1, expected);
}

#[test]
fn a_mistyped_key_is_an_error() {
    let keys = r#"{"name": "it", "sais": ["done"]}"#;
    assert!(format!("{:#}", Case::parse(keys, &[]).unwrap_err()).contains("unknown field `sais`"));
    Case::parse(keys, &["sais".into()]).unwrap();
}
