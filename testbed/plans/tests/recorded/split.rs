//! Members that each have a cluster of their own.

use crate::advice::situation;
use crate::run::Run;
use crate::verdict::Verdict;
use crate::{FIRST, SECOND, THIRD};
use etcd_errors::Code;
use etcd_plans::hosts_of;
use serde_json::json;
use test_case::test_case;

fn single(name: &str) -> Run {
    situation(name).edit(|_, facts| {
        let own = facts["data"]["member_id"].clone();
        facts["host"]["members"]["known"].as_array_mut().unwrap().retain(|listed| listed["id"] == own);
    })
}

#[test_case("healthy")]
#[test_case("stopped")]
fn the_user_chooses_whose_data_stays(name: &str) {
    let run = single(name);
    let remedies = [FIRST, SECOND, THIRD].map(|host| format!("-e etcd_recover_from={host}"));
    run.recover().refused(&[Code::SplitCluster], &remedies.each_ref().map(String::as_str));

    let plan = run.set(json!({ "etcd_recover_from": SECOND })).recover().accepted();
    assert_eq!(
        ["stop", "rename_data"].map(|step| hosts_of(&plan, step)),
        [json!([FIRST, THIRD]), json!([FIRST, THIRD])]
    );
    assert_eq!(hosts_of(&plan, "force_new_cluster"), json!([]));
}
