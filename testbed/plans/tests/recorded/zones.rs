//! What plans and the status say about `etcd_zone`.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{HOSTS, THIRD};
use serde_json::{Value, json};
use test_case::test_case;

fn placed(zones: &Value) -> Run {
    HOSTS
        .iter()
        .enumerate()
        .fold(Run::on("healthy"), |run, (index, host)| run.set_on(host, json!({ "etcd_zone": zones[index] })))
}

#[test_case(&json!(["a", "b", "a"]), Some("if zone a fails, which has 2 of its 3 voters"); "two zones")]
#[test_case(&json!(["a", "b", null]), Some("set etcd_zone for 192.0.2.13 too"); "a host without one")]
#[test_case(&json!([1, 2, 3]), None; "three racks")]
#[test_case(&json!([]), None; "no zones")]
fn a_zone_that_the_quorum_depends_on_is_named(zones: &Value, risk: Option<&str>) {
    let run = placed(zones);
    for said in [json!(run.converge().unwrap().warnings), run.status().accepted()["status"].take()] {
        assert_eq!(said.to_string().contains(risk.unwrap_or("zone")), risk.is_some(), "{said}");
    }
}

#[test]
fn a_removal_counts_the_members_that_stay() {
    let warnings = placed(&json!([1, 2, 3])).limit(&[THIRD]).remove().unwrap().warnings;
    says(&json!(warnings), &["after the removal", "zone 1 fails, which has 1 of its 2 voters"]);
}
