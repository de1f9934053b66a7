//! Tags and variables that the user has given, and that a run would ignore.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

fn without(situation: &str, role: &str, name: &str) -> Run {
    let unloaded = json!({ "directory": "/project", "names": [name], "error": null, "in_our_playbook": true });
    Run::on(situation).with(json!({ "role": role, "input": { "unloaded": [unloaded] } }))
}

fn typed(role: &str, tag: &str, extra: &Value) -> Run {
    Run::on("healthy")
        .tags(&[tag])
        .with(json!({ "role": role, "configures": role == "etcd", "input": { "roles": [role], "extra": extra } }))
}

#[test]
fn variables_that_were_not_loaded_stop_only_a_run_that_could_undo_them() {
    let (quota, remedy) = ("etcd_quota_backend_bytes", "ANSIBLE_PLAYBOOK_DIR=/project");
    without("fresh", "etcd", quota).converge().refused(&[Code::VariablesNotLoaded], &[quota, remedy]);
    without("healthy", "etcd_remove", "etcd_safeguard")
        .remove()
        .refused(&[Code::VariablesNotLoaded], &["etcd_safeguard", remedy]);

    says(&without("healthy", "etcd", quota).converge().accepted()["warnings"], &[quota]);
    says(&without("healthy", "etcd_status", quota).inventory().accepted()["warnings"], &[quota]);
    without("fresh", "etcd", "etcd_of_another_role").converge().accepted();
}

#[test_case("etcd_restore", "etcd_drill", json!({ "etcd_snapshot": "latest" }), "./etcd-backup.yml -t etcd_drill -e etcd_snapshot=latest"; "a tag")]
#[test_case("etcd_backup", "all", json!({ "etcd_restore_time": "2m" }), "./etcd-backup.yml -t etcd_fetch -e etcd_restore_time=2m"; "a variable")]
#[test_case("etcd", "all", json!({ "etcd_rm_data": false }), "./etcd-rm.yml -e etcd_rm_data=false --check"; "a guess that destroys")]
fn ignored_input_is_named_with_the_command_that_reads_it(role: &str, tag: &str, extra: Value, meant: &str) {
    says(&typed(role, tag, &extra).inventory().accepted()["warnings"], &[&format!("you may have meant {meant}")]);
}

#[test]
fn input_that_is_read_gets_no_warning() {
    let warnings =
        typed("etcd_backup", "etcd_fetch", &json!({ "etcd_restore_time": "2m" })).inventory().unwrap().warnings;
    assert!(warnings.iter().all(|warning| !warning.contains("may have meant")), "{warnings:?}");
}

#[test]
fn a_mistyped_selection_does_not_remove_the_whole_cluster() {
    let run = typed("etcd_remove", "all", &json!({ "etcd_rm_member": null }));
    run.remove().refused(&[Code::InvalidVariable], &["did you mean etcd_rm_members?"]);
}

#[test]
fn settings_that_are_lost_on_the_way_are_named() {
    let given = |role: &str, input| Run::on("healthy").with(json!({ "role": role, "input": input }));
    let shadowed = json!({ "shadowed": ["etcd_safeguard", "etcd_quota_backend_bytes"] });
    given("etcd_remove", shadowed.clone())
        .remove()
        .refused(&[Code::PlayVariable], &["etcd_safeguard in the defaults of your role"]);
    says(&given("etcd", shadowed).converge().accepted()["warnings"], &["etcd_quota_backend_bytes in the defaults"]);

    let adopting = given("etcd_adopt", json!({ "settings": ["etcd_safeguard"] }));
    says(&adopting.inventory().accepted()["warnings"], &["your inventory sets etcd_safeguard"]);
}

#[test]
fn a_tag_of_role_etcd_plans_nothing_in_a_removal() {
    let steps = &Run::on("healthy")
        .tags(&["etcd_purge"])
        .with(json!({ "removes": true, "selected": false }))
        .inventory()
        .accepted()["steps"];
    assert_eq!([&steps["leave"], &steps["data"], &steps["stop"]], [false; 3]);
}
