//! The member that a package of etcd starts.

use super::{holder, members, new_hosts, packaged, planned, refused_without_starting, three};
use serde_json::json;
use test_case::test_case;

#[test_case(true, "etcd-2"; "while it runs")]
#[test_case(true, "new-host"; "with another name")]
#[test_case(false, ""; "after it was stopped")]
fn the_default_member_of_a_package_is_not_taken_for_the_cluster(runs: bool, name: &str) {
    let observed = new_hosts(|seen| {
        let mut process = packaged(0);
        (process["place"], process["settings"]["known"]["name"]) = (json!("here"), json!(name));
        seen["data"] = holder(1, true)["data"].take();
        seen["data"]["member_id"] = json!("8e9e05c52164694d");
        seen["host"]["members"] = json!({ "known": [{ "id": "8e9e05c52164694d", "name": "etcd-2", "peer_urls": ["http://localhost:2380"] }] });
        seen["host"]["processes"]["known"] = json!(Vec::from_iter(runs.then_some(process)));
    });
    let said = refused_without_starting(&observed).msg;
    assert!(said.contains("systemctl disable --now etcd; mv /data/etcd /data/etcd.old"), "{said}");
    assert!(["etcd_takeover", "etcd_snapshot", "problems:"].iter().all(|other| !said.contains(other)), "{said}");
}

#[test]
fn a_member_of_ours_may_still_have_that_url_in_its_database() {
    let observed = members(|seen| {
        let saved =
            json!({ "id": seen["data"]["member_id"], "name": "etcd-2", "peer_urls": ["http://localhost:2380"] });
        seen["host"]["members"] = json!({ "known": [saved] });
    });
    assert_eq!(planned(three(), &observed).unwrap().warnings, [""; 0]);
}
