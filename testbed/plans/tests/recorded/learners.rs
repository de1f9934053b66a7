//! Members that stay learners are not taken for voters.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, THIRD};
use etcd_errors::Code;
use serde_json::json;

#[test]
fn a_learner_is_no_endpoint_and_does_not_make_the_number_even() {
    let run = Run::on("healthy")
        .set_on("192.0.2.14", json!({ "etcd_seq": 4, "etcd_learner": true, "etcd_election_timeout": 5000 }));
    let run = run.set(json!({ "etcd_config_extra": { "max-learners": 2 } })).with(json!({ "configures": true }));
    let inventory = run.inventory().accepted();

    let host = &inventory["hosts"][FIRST];
    assert_eq!(
        host["options"]["joining"],
        json!({ "standing_learners": ["https://192.0.2.14:2380"], "max_learners": 2 })
    );
    let mut files = host["configuration"]["files"].as_array().unwrap().iter();
    let shell = files.find(|file| file["path"] == "/etc/profile.d/etcdctl.sh").unwrap().to_string();
    assert!(shell.contains("192.0.2.13:2379") && !shell.contains("192.0.2.14:2379"), "{shell}");
    assert!(!inventory["warnings"].to_string().contains("odd number"));
}

#[test]
fn the_data_of_a_learner_is_restored_from_its_database() {
    let run = Run::on("no_quorum").set_on(FIRST, json!({ "etcd_learner": true })).edit(|_, facts| {
        let members = facts.pointer_mut("/cluster/members").and_then(|members| members.as_array_mut());
        members.into_iter().flatten().for_each(|member| member["is_learner"] = (member["name"] == "etcd-1").into());
    });
    let restore = ["-e etcd_snapshot=192.0.2.11:/data/etcd/member/snap/db", "-e etcd_force=unhashed"];

    // Damaged data of the other voter would be salvaged.
    let lost = run.edit(|_, facts| {
        if facts["data"]["state"] == "unreadable" {
            facts["data"]["state"] = "absent".into();
        }
    });
    assert!(!lost.recover().refused(&[Code::NoQuorum], &restore).contains("etcd_recover_from"));
    run.set(json!({ "etcd_recover_from": FIRST })).recover().refused(&[Code::SurvivorUnusable], &restore);
    run.set(json!({ "etcd_recover_from": THIRD })).force("damaged").recover().refused(&[Code::NewerData], &restore);
}

#[test]
fn the_status_names_a_voter_that_should_be_a_learner() {
    let status = Run::on("healthy").set_on(THIRD, json!({ "etcd_learner": true })).status().accepted();
    says(&status["report"], &["votes although etcd_learner is true"]);
}

#[test]
fn etcd_learner_for_all_hosts_does_not_make_the_status_advise_removals() {
    let status = Run::on("healthy").set(json!({ "etcd_learner": true })).status().accepted();
    assert!(!status["report"].to_string().contains("votes although"), "{}", status["report"]);
}
