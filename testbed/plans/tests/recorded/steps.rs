//! The steps of the playbooks.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use serde_json::{Value, json};
use std::path::Path;
use test_case::test_case;

/// The names of a host's steps in role `etcd`.
pub(crate) fn of<'a>(steps: &'a Value, host: &str) -> Vec<&'a str> {
    in_role("etcd", steps, host)
}

/// The names of a host's steps. The role or `etcd_common` has a file for each step.
pub(crate) fn in_role<'a>(role: &str, steps: &'a Value, host: &str) -> Vec<&'a str> {
    let roles = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../roles");
    let tasks = [role, "etcd_common"].map(|role| roles.join(role).join("tasks"));
    let mut names = Vec::new();
    for step in steps.as_array().unwrap() {
        let name = step["name"].as_str().unwrap();
        assert!(tasks.iter().any(|dir| dir.join(name).with_extension("yml").is_file()), "{name}");
        names.extend(step["hosts"].as_array().unwrap().contains(&json!(host)).then_some(name));
    }
    names
}

#[test]
fn a_run_without_changes_has_no_steps() {
    assert_eq!(Run::on("healthy").converge().accepted()["steps"], json!([]));
}

#[test]
fn a_new_cluster_gets_only_its_steps_and_a_summary() {
    let steps = &Run::on("fresh").converge().accepted()["steps"];
    let all = ["configure", "install_certificate", "start_first", "start", "authenticate", "apply_jobs"];
    assert_eq!(of(steps, FIRST), all);
    assert_eq!(of(steps, SECOND), Vec::from_iter(all.into_iter().filter(|name| *name != "start_first")));
    let last = steps.as_array().unwrap().last().unwrap();
    assert_eq!(last["name"], "summarize");
    says(
        &last["lines"],
        &[
            "create cluster etcd (192.0.2.11, 192.0.2.12, 192.0.2.13)",
            "etcd-1, etcd-2, etcd-3",
            "https://192.0.2.13:2379",
        ],
    );
}

#[test_case(&["etcd_conf"], &["configure"])]
#[test_case(&["etcd_env"], &["configure"])]
#[test_case(&["etcd_cert"], &["configure", "install_certificate"])]
#[test_case(&["of_another_role"], &[])]
fn tags_select_steps(tags: &[&str], wanted: &[&str]) {
    let plan = Run::on("fresh").tags(tags).with(json!({ "selected": false })).converge().accepted();
    assert_eq!(of(&plan["steps"], SECOND), wanted);
}

#[test]
fn only_the_member_that_is_down_is_started() {
    let steps = &Run::on("member_down").converge().accepted()["steps"];
    assert_eq!([FIRST, SECOND, THIRD].map(|host| of(steps, host)), [vec![], vec![], vec!["start"]]);
}

#[test]
fn a_join_is_announced_with_the_size_of_the_database() {
    let run = Run::on("removed").set(json!({ "etcd_init": "existing" })).limit(&[THIRD]);
    let steps = &run.converge().accepted()["steps"];
    assert_eq!(of(steps, THIRD).first(), Some(&"rename_stale_data"));
    assert_eq!(of(steps, FIRST), ["update_others"]);
    let steps = steps.as_array().unwrap();
    let join = steps.iter().position(|step| step["name"] == "join").unwrap();
    says(&steps[join - 1]["lines"], &["192.0.2.13 is joining, with a copy of a database of"]);
}

#[test]
fn the_inventory_or_the_play_asks_for_the_preflight() {
    let (run, warn) = (Run::on("fresh"), json!({ "etcd_preflight": "warn" }));
    for run in [run.set(warn.clone()), run.with(json!({ "play": warn }))] {
        assert_eq!(of(&run.converge().accepted()["steps"], THIRD).first(), Some(&"preflight"));
    }
}

fn summary(run: &Run) -> String {
    run.converge().accepted()["steps"].as_array().unwrap().last().unwrap()["lines"].to_string()
}

#[test]
fn the_summary_names_only_members_that_exist() {
    let prepared = summary(&Run::on("fresh").tags(&["etcd_config"]));
    assert!(prepared.contains("issue its certificate") && !prepared.contains("etcd-1"), "{prepared}");
    let run = Run::on("removed").edit(|_, facts| facts["configuration_changes"] = json!(["/etc/etcd/etcd.conf"]));
    let without = summary(&run.limit(&[FIRST, SECOND]));
    assert!(without.contains("members etcd-1, etcd-2") && !without.contains("etcd-3"), "{without}");
    let joined = summary(&run.set(json!({ "etcd_init": "existing" })).limit(&[THIRD]));
    assert!(joined.contains("members etcd-1, etcd-2, etcd-3"), "{joined}");
}

#[test]
fn a_cluster_is_saved_before_it_is_removed() {
    let plan = Run::on("healthy").remove().accepted();
    let saves = plan["snapshots"][0]["host"].as_str().unwrap();
    assert_eq!(
        in_role("etcd_remove", &plan["steps"], saves),
        ["snapshot", "stop", "complete_snapshot", "delete_data", "clean"]
    );
    says(&plan["steps"][0]["lines"], &["is saving a snapshot of a database of"]);
    says(&plan["summary"], &["done - delete the data (192.0.2.11, 192.0.2.12, 192.0.2.13)"]);
}

#[test_case(&["all"], &["leave"], &["stop", "delete_data", "clean"])]
#[test_case(&["etcd_clean"], &["leave"], &["stop", "delete_data", "clean"])]
#[test_case(&["etcd_leave"], &["leave"], &[])]
#[test_case(&["etcd_stop"], &[], &["stop"])]
#[test_case(&["etcd_safeguard"], &[], &[])]
#[test_case(&["etcd_takeover"], &[], &[])]
fn tags_select_the_steps_of_a_removal(tags: &[&str], delegate: &[&str], leaving: &[&str]) {
    let plan = Run::on("healthy").limit(&[THIRD]).tags(tags).remove().accepted();
    assert_eq!([FIRST, THIRD].map(|host| in_role("etcd_remove", &plan["steps"], host)), [delegate, leaving]);
}

#[test]
fn a_removal_reports_the_remaining_members_and_only_real_changes() {
    let plan = Run::on("healthy").limit(&[THIRD]).remove().accepted();
    let [.., members, next] = plan["summary"].as_array().unwrap().as_slice() else { panic!("{}", plan["summary"]) };
    let members = members.as_str().unwrap();
    assert!(members.contains("etcd-1") && members.contains("etcd-2") && !members.contains("etcd-3"), "{members}");
    assert!(next.as_str().unwrap().ends_with("./etcd.yml -l etcd -t etcd_conf"), "{next}");
    assert_eq!(plan["leaving"][0]["delegate"], FIRST);
    assert!(plan["summary"].to_string().contains("stop and disable"));
    let stopped = Run::on("member_down").edit(|_, facts| facts["unit"]["unit_file_state"] = json!("disabled"));
    let summary = stopped.limit(&[THIRD]).remove().accepted()["summary"].to_string();
    assert!(summary.contains("delete the data") && !summary.contains("stop and disable"), "{summary}");
}

#[test]
fn a_cluster_is_saved_before_it_is_stopped() {
    let steps = &Run::on("healthy").maintain("etcd_stop").accepted()["steps"];
    says(&steps[0]["lines"], &["HOST", "stop"]);
    let saves = steps[2]["hosts"][0].as_str().unwrap();
    assert_eq!(in_role("etcd_maintain", steps, saves), ["snapshot", "stop"]);
    assert_eq!(steps[3]["hosts"], json!([FIRST, SECOND, THIRD]));
    let steps = &Run::on("member_down").maintain("etcd_start").accepted()["steps"];
    assert_eq!([FIRST, THIRD].map(|host| in_role("etcd_maintain", steps, host)), [vec![], vec!["start"]]);
}

#[test]
fn a_member_without_data_leaves_before_it_joins() {
    let steps = &Run::on("data_lost").recover().accepted()["steps"];
    in_role("etcd_recover", steps, THIRD);
    let names: Vec<&Value> = steps.as_array().unwrap().iter().map(|step| &step["name"]).collect();
    assert_eq!(names, ["pause", "stop", "leave", "join", "plan_again"]);
    assert_eq!(Run::on("healthy").recover().accepted()["steps"], json!([]));
}

#[test_case(false, &[]; "of another role")]
#[test_case(true, &["snapshot", "stop", "complete_snapshot", "delete_data", "clean"]; "inherited")]
fn a_tag_of_the_play_selects_all_steps_of_a_removal_or_none(selected: bool, wanted: &[&str]) {
    let plan = Run::on("healthy").tags(&["site"]).with(json!({ "selected": selected })).remove().accepted();
    let names = plan["steps"].as_array().unwrap().iter().map(|step| &step["name"]);
    assert_eq!(names.filter(|name| *name != "show").collect::<Vec<_>>(), wanted);
}

#[test]
fn only_hosts_that_are_cleaned_up_are_to_be_deleted_from_the_inventory() {
    let run = Run::on("healthy");
    let mut named = run.set(json!({ "etcd_rm_members": "etcd-3" }));
    named.hosts.remove(THIRD);
    for run in [run.limit(&[THIRD]).tags(&["etcd_leave"]), named] {
        let summary = run.remove().accepted()["summary"].to_string();
        assert!(summary.contains("leave cluster etcd") && !summary.contains("delete the hosts"), "{summary}");
    }
}

#[test_case(&["all"], "", &["apply_jobs", "run"])]
#[test_case(&["etcd_backup_conf"], "", &["apply_jobs"])]
#[test_case(&["etcd_list", "etcd_backup_run"], "", &["run", "list"])]
#[test_case(&["etcd_fetch", "etcd_drill"], "", &["newest"])]
#[test_case(&["etcd_fetch", "etcd_drill"], "latest", &["fetch_named", "drill_named"])]
#[test_case(&["of_another_role"], "", &[])]
fn tags_select_the_steps_of_backups(tags: &[&str], snapshot: &str, expected: &[&str]) {
    let plan = Run::on("healthy").tags(tags).plan("etcd_backup", json!({ "state": "backup", "snapshot": snapshot }));
    assert_eq!(in_role("etcd_backup", &plan.accepted()["steps"], SECOND), expected);
}
