//! Suggested commands can be pasted, wherever the user runs the playbooks.

use crate::support::{call, quorum_etcd};
use etcd_errors::{Command, Force, Invocation, Playbook, Setting};
use etcd_modules::MODULES;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use test_case::test_case;

#[test_case(&json!({ "installed": false, "inventories": [] }), "./etcd.yml -t etcd_conf"; "checkout")]
#[test_case(
    &json!({ "installed": true, "inventories": ["my hosts"], "scripts": "/scripts" }),
    "ansible-playbook quorum.etcd.etcd -t etcd_conf -i 'my hosts'";
    "installed"
)]
#[test_case(&Value::Null, "ansible-playbook quorum.etcd.etcd -t etcd_conf"; "by hand")]
fn a_command_is_written_as_the_run_was_started(command_line: &Value, wanted: &str) {
    let directory = tempfile::tempdir().unwrap();
    // The user's own text looks like a command, and must come back as it is.
    let path = format!("{}/a bin/etcd-rm ./etcd.yml", directory.path().display());
    let (owner, group) = crate::owner(directory.path());
    let options = json!({
        "config_file": path, "config": { "name": "a" }, "merge": true, "version": "3.6.16", "owner": owner, "group": group,
        "_ansible_command_line": command_line,
    });
    let result = call("etcd_conf", &options);
    let msg = result["msg"].as_str().unwrap();
    assert!(msg.contains(&path) && msg.ends_with(&format!("first: {wanted}")), "{msg}");
}

#[test]
fn a_program_on_a_host_names_the_playbook_of_the_collection() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("etcd.conf");
    fs::write(&path, "name: a\n").unwrap();
    let output = quorum_etcd([quorum_etcd::check::NAME, "--config-file", path.to_str().unwrap()]).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(text.contains("run ansible-playbook quorum.etcd.etcd, which"), "{text}");
}

fn own_task(module: &str) -> Invocation {
    let entry = MODULES.iter().find(|entry| entry.spec.name == module).unwrap();
    quorum_etcd::invocation_of_task(entry.spec, json!({ "_ansible_in_role": false }).as_object().unwrap())
}

#[test_case("etcd_member", Setting::Login, "login_user and login_password")]
#[test_case("etcd_info", Setting::RootPassword, "login_password")]
#[test_case("etcd_auth", Setting::RootPassword, "root_password")]
#[test_case("etcd_auth", Setting::PreviousPassword, "previous_passwords")]
#[test_case("etcd_conf", Setting::Binary, "etcd_binary")]
#[test_case("etcd_plan", Setting::RootPassword, "etcd_root_password")]
fn a_module_names_its_own_options(module: &str, setting: Setting, wanted: &str) {
    assert_eq!(setting.render(&own_task(module)), wanted);
}

#[test_case("etcd_service", &Force::Restart.into(), "set force: true")]
#[test_case("etcd_member", &Force::Remove.into(), "set force: true")]
#[test_case("etcd_service", &Force::V2Store.into(), "set delete_v2_store: true")]
#[test_case("etcd_snapshot", &Force::Unhashed.into(), "without_hash: true")]
#[test_case("etcd_cert", &Force::ForeignCa.into(), "replace_foreign: true")]
#[test_case("etcd_service", &Command::wait_longer(), "set timeout")]
#[test_case("etcd_perf", &Command::again().set("etcd_perf_load", "s"), "load: s")]
#[test_case("etcd_plan", &Force::Restart.into(), "-e etcd_force=restart")]
#[test_case(
    "etcd_service",
    &Playbook::Upgrade.run().set("etcd_version", "3.5"),
    "ansible-playbook quorum.etcd.etcd_upgrade -e etcd_version=3.5"
)]
fn a_remedy_names_options_unless_it_runs_a_playbook(module: &str, remedy: &Command, wanted: &str) {
    assert_eq!(remedy.render(&own_task(module)), wanted);
}

#[test]
fn each_option_exists() {
    for (name, _) in Setting::WORDS.iter().flat_map(|(_, options)| *options) {
        assert!(MODULES.iter().flat_map(|entry| entry.spec.all_options()).any(|option| option.name == *name), "{name}");
    }
}

#[test_case(true, "etcd_archive")]
#[test_case(false, "archive")]
fn a_module_refuses_with_a_code_and_keeps_the_users_text(in_role: bool, setting: &str) {
    let directory = tempfile::tempdir().unwrap();
    let path = format!("{}/etcd_version", directory.path().display());
    let options = json!({ "state": "staged", "directory": path, "version": "3.5.21", "_ansible_in_role": in_role });
    let result = call("etcd_release", &options);
    let message = format!("{path} has no etcd 3.5.21: set {setting} to its release archive");
    assert_eq!((&result["msg"], &result["error"]), (&json!(message), &json!({ "kind": "conflict" })));
    let refusal = json!({ "code": "release_missing", "subject": "", "remedies": [], "message": message });
    assert_eq!(result["refusals"], json!([refusal]));
}

/// Where commands are written, and documentation.
const EXEMPT: &[&str] = &[
    "crates/base/etcd-errors/",
    "crates/plan/etcd-variables/",
    "crates/app/quorum-etcd/src/scripts/request.rs",
    "/options.rs",
    "modules/",
];

/// A comment in a file on hosts, which must not change with the way a run was started.
const DROP_IN: &str = "# Managed by quorum.etcd: a restore is in progress.";

#[test]
fn no_message_has_a_literal_command() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let crates = entries(&root.join("crates"))
        .into_iter()
        .flat_map(|layer| entries(&layer))
        .map(|directory| directory.join("src"));
    let mut found = Vec::new();
    for path in crates.chain([root.join("modules")]).flat_map(|directory| files(&directory)) {
        let name = path.strip_prefix(&root).unwrap().to_str().unwrap();
        let is_test = name.ends_with("tests.rs") || name.contains("/tests/");
        if is_test || EXEMPT.iter().any(|part| name.contains(part)) {
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let literal = |(_, line): &(usize, &str)| has_command(line) && !line.contains(DROP_IN);
        found.extend(product.lines().enumerate().filter(literal).map(|(index, _)| format!("{name}:{}", index + 1)));
    }
    assert!(found.is_empty(), "use etcd_errors::Command in:\n{}", found.join("\n"));
}

fn has_command(line: &str) -> bool {
    let is_playbook =
        |rest: &str| rest.trim_start_matches(|c: char| c.is_ascii_lowercase() || c == '-').starts_with(".yml");
    let is_script = |name: &&str| line.contains(&format!("bin/{name}"));
    !line.trim_start().starts_with("//")
        && (line.split("./etcd").skip(1).any(is_playbook) || quorum_etcd::scripts::SCRIPTS.iter().any(is_script))
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()).collect()
}

fn files(path: &Path) -> Vec<PathBuf> {
    if path.is_dir() { entries(path).iter().flat_map(|entry| files(entry)).collect() } else { vec![path.to_owned()] }
}
