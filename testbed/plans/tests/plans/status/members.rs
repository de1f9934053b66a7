//! What the status finds on single members: logins, and units that do not start at boot.

use crate::upgrade::scene::Scene;
use serde_json::{Value, json};
use test_case::test_case;

/// The report for three members with working logins, after this change of the second host's facts.
fn report(change: impl Fn(&mut Value)) -> String {
    let scene = Scene::new(&["3.6.17"; 3], "3.6").ask("state", "status");
    let mut arguments = scene.arguments(&[]);
    for index in 0..3 {
        arguments["observed"][scene.host(index)]["logins"] =
            json!({ "known": { "enabled": true, "has_root": true, "accepted": true, "empty_password": [] } });
    }
    change(&mut arguments["observed"][scene.host(1)]);
    crate::run(arguments).unwrap().values["report"].to_string()
}

#[test_case("empty_password", json!(["root"]), "CRITICAL: on 10.0.0.2 of cluster etcd, root can log in with an empty password")]
#[test_case("accepted", json!(false), "CRITICAL: root cannot log in on 10.0.0.2")]
#[test_case("enabled", json!(false), "CRITICAL: authentication is disabled on 10.0.0.2")]
fn a_member_with_other_logins_is_critical(field: &str, value: Value, line: &str) {
    assert!(!report(|_| ()).contains("CRITICAL"));
    let report = report(|seen| seen["logins"]["known"][field] = value.clone());
    assert!(report.contains(line), "{report}");
}

#[test_case("disabled", "does not start at boot: ./etcd.yml -l 10.0.0.2")]
#[test_case("masked", "does not start at boot: systemctl unmask etcd there")]
fn a_member_that_would_not_start_at_boot_is_named(state: &str, line: &str) {
    let report = report(|seen| seen["unit"]["unit_file_state"] = json!(state));
    assert!(report.contains(line), "{report}");
}
