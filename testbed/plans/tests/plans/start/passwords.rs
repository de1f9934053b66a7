//! A root password that etcd does not have yet.

use super::{HOSTS, at_first, fresh, holder, named, planned, refused, run, settle, steps, three};
use crate::upgrade::scene::Scene;
use etcd_errors::Code;
use serde_json::{Map, Value, json};
use test_case::test_case;

#[test_case(&["etcd_conf"], true, false, true; "a password that etcd rejects")]
#[test_case(&["etcd_conf"], true, true, false; "one that was changed by hand")]
#[test_case(&["etcd_conf"], false, false, false; "no authentication yet")]
#[test_case(&["etcd_conf", "etcd_auth"], true, false, false; "a run that sets it")]
fn the_file_is_kept_while_the_new_password_does_not_work(tags: &[&str], enabled: bool, accepted: bool, kept: bool) {
    let seen = |(index, host): (usize, &&str)| {
        let mut seen = at_first(holder(index, true));
        settle(&mut seen);
        seen["logins"] =
            json!({ "known": { "enabled": enabled, "has_root": true, "accepted": accepted, "empty_password": [] } });
        ((*host).to_owned(), seen)
    };
    let observed: Map<String, Value> = HOSTS.iter().enumerate().map(seen).collect();
    let clusters = named(three()).unwrap();
    let plan =
        run(json!({ "state": "start", "steps": steps(tags), "clusters": clusters, "observed": observed })).unwrap();
    assert_eq!(plan.values["hosts"][HOSTS[1]]["keeps"], json!(Vec::from_iter(kept.then_some("/etc/etcd/etcd.pass"))));
    assert_eq!(plan.warnings.iter().any(|warning| warning.contains("etcd_root_password_previous")), kept);
}

#[test]
fn changes_of_members_wait_for_a_new_password() {
    let rejects = |index: usize| {
        let mut seen = holder(index, true);
        settle(&mut seen);
        seen["cluster_error"] = json!({ "kind": "auth", "reason": "wrong password" });
        seen
    };
    let advice = ["cluster etcd runs, but rejects the login (wrong password)", "./etcd.yml -l etcd -t etcd_auth"];
    let mut inventory = three();
    inventory["hosts"][HOSTS[2]]["etcd_init"] = json!("existing");
    refused(
        planned(inventory, &[(HOSTS[0], rejects(0)), (HOSTS[1], rejects(1)), (HOSTS[2], fresh())]),
        &[Code::LoginRejected],
        &advice,
    );

    let clusters = named(three()).unwrap();
    let removal = json!({ "state": "remove", "steps": steps(&["all"]), "clusters": clusters, "hosts": [HOSTS[0]],
        "observed": { HOSTS[0]: rejects(0) }, "outside": { HOSTS[1]: rejects(1), HOSTS[2]: rejects(2) } });
    refused(run(removal), &[Code::LoginRejected], &advice);

    let scene = Scene::new(&["3.5.36"; 3], "3.6.17");
    let mut upgrade = scene.arguments(&[]);
    for seen in upgrade["observed"].as_object_mut().unwrap().values_mut() {
        (seen["cluster"], seen["cluster_error"]) = (Value::Null, rejects(0)["cluster_error"].clone());
    }
    refused(run(upgrade), &[Code::LoginRejected], &advice);
}

#[test]
fn a_user_without_a_password_is_not_asked_for_the_previous_one() {
    let mut upgrade = Scene::new(&["3.5.36"; 3], "3.6.17").arguments(&[]);
    for seen in upgrade["observed"].as_object_mut().unwrap().values_mut() {
        seen["cluster"] = Value::Null;
        seen["cluster_error"] = json!({ "kind": "auth", "reason": "no password", "needs_certificate": true });
    }
    let failure = run(upgrade).unwrap_err();
    assert!(!failure.msg.contains("etcd_root_password_previous"), "{failure}");
    refused::<()>(Err(failure), &[Code::LoginRejected], &["cluster etcd runs, but rejects the login: no password"]);
}
