//! Members with the unit of another installer are found, repaired and restored as they are.

use crate::advice::{recorded, restoring, situation};
use crate::kubernetes::steps;
use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdAdopt;
use serde_json::{Value, json};
use test_case::test_case;

fn restore(run: &Run) -> Result<Outcome, Failure> {
    run.set(json!({ "etcd_snapshot": "/good.db" })).force("other_cluster").restore_with("good", restoring(run, &[]))
}

/// The cluster that serves, with room and without its alarm, and with a third member that is down and has these facts.
fn with_third(change: impl Fn(&mut Value)) -> Run {
    situation("theirs_full").edit(|host, facts| {
        facts["data"]["is_full"] = json!(false);
        facts["cluster"]["alarms"] = json!([]);
        for member in facts["cluster"]["members"].as_array_mut().unwrap() {
            member["status"]["errors"] = json!([]);
            if member["name"] == "infra3" {
                *member = merged(member.take(), &json!({ "healthy": false, "status": null }));
            }
        }
        if host == THIRD {
            facts["serving"] = json!(false);
            facts["host"]["processes"]["known"] = json!([]);
            facts["host"]["supervised"]["runs"] = json!(false);
            facts["host"]["supervised"]["unit"]["status"] = json!("failed");
            change(facts);
        }
    })
}

fn empty(facts: &mut Value) {
    let none = json!({ "state": "absent", "member_id": null, "cluster_id": null, "log": null });
    facts["data"] = merged(facts["data"].take(), &none);
    facts["host"]["members"] = Value::Null;
}

fn reinstall(facts: &mut Value) {
    empty(facts);
    facts["host"] = merged(facts["host"].take(), &json!({ "supervised": null, "installer": null }));
}

#[test]
fn a_full_cluster_gets_space() {
    assert_eq!(steps(&situation("theirs_full").recover().accepted()), "pause:123 free_space:1 plan_again:");
}

#[test]
fn a_member_that_is_down_starts_and_one_without_data_joins() {
    let plan = with_third(|facts| facts["host"]["supervised"]["failure"] = json!("no way")).recover().accepted();
    assert_eq!(steps(&plan), "pause:123 start:3 plan_again:");
    says(&plan["report"], &["etcd.service is failed, and its log says: no way"]);

    let plan = with_third(empty).recover().accepted();
    assert_eq!(steps(&plan), "pause:123 stop:3 leave:1 join_supervised:3 plan_again:");
}

#[test]
fn a_reinstalled_host_keeps_its_member_until_its_installer_has_set_it_up() {
    let run = with_third(reinstall);
    run.recover().refused(&[Code::NotAMember], &["192.0.2.13 has no enabled unit", "the name infra3"]);
    let refused = restore(&run).unwrap_err().msg;
    assert!(refused.contains("192.0.2.13 has no enabled unit") && !refused.contains("etcd_install"), "{refused}");
}

#[test]
fn a_cluster_that_has_started_again_without_data_replaces_no_member() {
    with_third(|facts| facts["data"]["log"]["commit"] = json!(5000)).recover().refused(
        &[Code::SplitCluster],
        &["that cluster etcd does not continue", "on 192.0.2.11, 192.0.2.12", "etcd_recover_from=192.0.2.13"],
    );
}

#[test]
fn a_member_with_keys_of_its_own_is_not_started() {
    let run = with_third(|facts| facts["data"]["unshared_keys"] = json!(["/later"]));
    for run in [run.force("replace"), run] {
        run.recover().refused(&[Code::SplitCluster], &["such as /later", "etcd_recover_from=192.0.2.13"]);
    }
}

#[test]
fn a_member_that_a_restore_by_hand_has_left_out_keeps_its_data() {
    let left_out = with_third(|_| {}).edit(|_, facts| {
        let members = facts["cluster"]["members"].as_array_mut().into_iter().flatten();
        members.filter(|listed| listed["healthy"] == false).for_each(|listed| listed["started"] = json!(false));
    });
    left_out.recover().refused(&[Code::SplitCluster], &["etcd_recover_from=192.0.2.13", "put-back --all"]);
}

#[test]
fn one_survivor_continues_and_the_others_join() {
    let run = situation("theirs_without_quorum");
    run.recover().refused(&[Code::NoQuorum], &["etcd_recover_from=192.0.2.11"]);

    let plan = run.set(json!({ "etcd_recover_from": FIRST })).recover().accepted();
    assert_eq!(steps(&plan), "pause:123 stop:123 force_new_cluster:1 join_supervised:23 plan_again:");
}

#[test]
fn members_that_crash_are_restored_without_a_file_of_ours_beside_their_unit() {
    let run = situation("theirs_damaged");
    says(
        &run.recover().accepted()["report"],
        &["the data of 192.0.2.12 is damaged", "does not start with a bbolt database"],
    );

    let plan = restore(&run).accepted();
    assert!(steps(&plan).contains("record:123 stop:123 restore:123 allow_start:123 start:123"), "{plan}");
    assert!(!json!([plan["directories"], plan["hosts"][FIRST]["files"]["stop"]]).to_string().contains("systemd"));
    assert_eq!(plan["hosts"][FIRST]["owner"], Value::Null);
}

#[test]
fn expired_certificates_are_named_by_each_run() {
    let run = situation("theirs_expired");
    let file = "/data/own.crt on 192.0.2.11, 192.0.2.12, 192.0.2.13 (subject CN=theirs, names 192.0.2.11,";
    let take_over = run.take_over(&recorded(&run, "instances"));
    for result in [run.recover(), restore(&run), run.tags(&["etcd_cert"]).converge(), take_over] {
        let refused = result.unwrap_err().msg;
        assert!(refused.contains(file) && refused.contains("issuer CN=theirs"), "{refused}");
        assert!(!refused.contains("etcd_takeover"), "{refused}");
    }
}

#[test_case("theirs_full", "./etcd-recover.yml repairs it")]
#[test_case("theirs_without_quorum", "./etcd-recover.yml repairs it")]
#[test_case("theirs_damaged", "etcd does not run, and its log says: ")]
#[test_case("theirs_expired", "/data/own.crt on ")]
fn the_status_has_one_critical_finding(name: &str, part: &str) {
    let report = situation(name).status().unwrap().values["report"].clone();
    let lines = report.as_array().unwrap().iter().map(|line| line.as_str().unwrap());
    let critical = Vec::from_iter(lines.filter(|line| line.starts_with("CRITICAL")));
    assert!(critical.len() == 1 && critical[0].contains(part), "{report}");
}

#[test]
fn members_that_are_down_are_neither_changed_nor_taken_over() {
    let run = situation("theirs_damaged");
    run.converge().refused(&[Code::NotTakenOver], &["which is down: ./etcd-recover.yml"]);
    run.take_over(&recorded(&run, "instances")).refused(&[Code::TakeoverImpossible], &["./etcd-recover.yml"]);
}

#[test]
fn a_unit_that_would_force_a_new_cluster_is_not_started() {
    let run = with_third(|facts| facts["host"]["supervised"]["unit"]["forces_new_cluster"] = json!(true));
    run.recover()
        .refused(&[Code::ManifestUnusable], &["etcd.service on 192.0.2.13 starts etcd with force-new-cluster"]);
}

#[test]
fn a_unit_with_another_name_for_its_member_is_not_repaired() {
    let run = situation("theirs_damaged").set_on(THIRD, json!({ "etcd_name": "other" }));
    run.recover().refused(&[Code::ManifestDiffers], &["has the name infra3, not other", "./etcd-adopt.yml"]);
}

fn find(observed: &Value) -> Result<Outcome, Failure> {
    call::<EtcdAdopt>(json!({ "state": "found", "observed": observed }))
}

fn instances(name: &str) -> Value {
    recorded(&situation(name), "instances")
}

#[test_case("theirs_full")]
#[test_case("theirs_without_quorum")]
#[test_case("theirs_damaged")]
fn members_are_found_whether_they_run_or_not(name: &str) {
    let found = find(&instances(name)).accepted();
    says(&found["report"], &["member infra2 on 192.0.2.12, as etcd.service, in /data/etcd"]);

    let mut run = situation(name);
    run.hosts = found["variables"].as_object().cloned().unwrap();
    let steps = |run: &Run| run.recover().map(|plan| plan.values["steps"].clone()).map_err(|failure| failure.msg);
    assert_eq!(steps(&run), steps(&situation(name)));
}

#[test]
fn a_host_that_does_not_answer_stands_for_the_member_at_its_address() {
    let mut observed = instances("theirs_without_quorum");
    for host in [SECOND, THIRD] {
        observed[host] = json!({ "msg": "no route" });
    }
    assert_eq!(find(&observed).accepted()["variables"][THIRD]["etcd_name"], "infra3");

    observed["db-9"] = json!({ "msg": "no route" });
    find(&observed).refused(&[Code::NothingToAdopt], &["no member was found on db-9 (no route)"]);
}

#[test]
fn nothing_is_found_beside_our_own_unit_or_in_what_a_package_starts() {
    let mut observed = instances("theirs_damaged");
    observed[THIRD] = json!({ "etcd": [], "own_unit": true });
    assert_eq!(find(&observed).accepted()["variables"], json!({}));
    assert_eq!(find(&instances("foreign_stopped")).accepted()["variables"], json!({}));
}

#[test]
fn the_member_of_a_package_is_not_described_in_place_of_the_real_one() {
    let mut observed = instances("theirs_damaged");
    let unused = instances("foreign_without_keys")[SECOND]["etcd"][0].clone();
    observed[SECOND]["etcd"][0]["unit"] = json!("kv.service");
    observed[SECOND]["etcd"].as_array_mut().unwrap().insert(0, unused);
    says(&find(&observed).accepted()["report"], &["member infra2 on 192.0.2.12, as kv.service"]);
}

#[test]
fn a_description_of_members_that_are_down_names_the_recovery() {
    let run = situation("theirs_damaged");
    let report = crate::adoption::describe(&run, &instances("theirs_damaged")).accepted()["report"].take();
    says(&report, &["etcd.service is down, and its log says: ", "./etcd-recover.yml -i "]);
    assert!(!report.to_string().contains("take them over"), "{report}");
}
