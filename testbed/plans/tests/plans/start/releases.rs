//! Which release of etcd hosts have and get.

use super::{HOSTS, fresh, holder, planned, refused, settle, three};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// The facts of a member that serves, with this version.
fn serving(index: usize, version: Value) -> Value {
    let mut seen = holder(index, true);
    settle(&mut seen);
    seen["version"] = version;
    seen
}

/// Three hosts with these variables.
fn with(variables: &Value) -> Value {
    let mut inventory = three();
    for host in HOSTS {
        inventory["hosts"][host].as_object_mut().unwrap().extend(variables.as_object().unwrap().clone());
    }
    inventory
}

#[test]
fn members_are_not_upgraded() {
    let with = |version: &str| {
        let mut inventory = three();
        inventory["hosts"][HOSTS[0]]["etcd_version"] = json!(version);
        let mut seen = holder(0, true);
        settle(&mut seen);
        planned(inventory, &[(HOSTS[0], seen)])
    };
    refused(with("3.7"), &[Code::VersionMismatch], &["10.0.0.1 has etcd 3.6.14, and etcd_version asks for 3.7"]);
    for older in ["3.5", "3.6.9"] {
        refused(
            with(older),
            &[Code::VersionMismatch],
            &["which is older: set etcd_version to 3.6.14 in the inventory"],
        );
    }
    assert!(!super::installs(&with("3.6").unwrap()));
}

#[test]
fn between_two_runs_of_an_upgrade_nothing_is_installed() {
    let versions = ["3.7.4", "3.6.17", "3.6.17"];
    let observed = [0, 1, 2].map(|index| (HOSTS[index], serving(index, json!(versions[index]))));
    // The version may only have been passed to the upgrade.
    for variables in [json!({ "etcd_version": "3.7.4" }), json!({ "etcd_version": "3.6.17" }), json!({})] {
        let outcome = planned(with(&variables), &observed).unwrap();
        let next = "finish the upgrade with ./etcd-upgrade.yml -l etcd -e etcd_install_method=archive -e etcd_archive=\
                    https://github.com/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-amd64.tar.gz -e etcd_version=3.7.4";
        let unfinished = outcome.warnings.iter().filter(|warning| warning.contains(next)).count();
        assert_eq!((unfinished, super::installs(&outcome)), (1, false), "{variables}");
    }
}

#[test]
fn no_password_is_set_while_3_4_and_newer_are_mixed() {
    let plan = |versions: [&str; 3], change: &str, sets_password: bool| {
        let mut observed = [0, 1, 2].map(|index| (HOSTS[index], serving(index, json!(versions[index]))));
        observed[0].1["authentication_changes"] = json!([change]);
        observed[0].1["authentication_effects"] = json!({ "enables": false, "sets_password": sets_password });
        planned(three(), &observed)
    };
    let mixed = ["3.5.16", "3.4.23", "3.4.23"];
    for change in ["set the password of root", "add user app", "recreate user app"] {
        refused(
            plan(mixed, change, true),
            &[Code::MixedPasswords],
            &["no password can be set while etcd 3.4 (10.0.0.2, 10.0.0.3)", "etcd_version=3.5.16"],
        );
    }
    assert!(plan(mixed, "add role app", false).is_ok());
    assert!(plan(["3.6.17", "3.5.16", "3.5.16"], "add user app", true).is_ok());
    let new = [0, 1, 2].map(|index| {
        let mut seen = fresh();
        seen["version"] = json!(mixed[index]);
        (HOSTS[index], seen)
    });
    refused(
        planned(three(), &new),
        &[Code::MixedPasswords],
        &["cannot be created with etcd 3.4 on 10.0.0.2, 10.0.0.3"],
    );
}

#[test]
fn a_member_keeps_an_etcd_that_is_not_found() {
    refused(
        planned(three(), &[(HOSTS[0], serving(0, Value::Null))]),
        &[Code::BinaryNotFound],
        &["the member of 10.0.0.1 serves, but its etcd is not found", "set etcd_binary to"],
    );
    let mut deleted = serving(0, Value::Null);
    deleted["unit_etcd"] = json!({ "binary": "/a/etcd", "version": null, "running": "3.6.14", "cluster": "3.6.0" });
    let advice = ["/a/etcd is missing", "install etcd 3.6.14 there again"];
    refused(planned(three(), &[(HOSTS[0], deleted)]), &[Code::BinaryNotFound], &advice);
}

/// The versions are those of `etcd_binary`, of the unit's etcd, of the running process, and of the cluster in the data.
#[test_case(["3.5.16", "3.5.36", "3.5.36", "3.5.0"], Some("has etcd 3.5.36, and etcd_binary selects /b/etcd, which is etcd 3.5.16: set etcd_binary to /a/etcd"); "older")]
#[test_case(["3.6.14", "3.5.16", "", "3.5.0"], Some("only ./etcd-upgrade.yml changes"); "newer, while it is stopped")]
#[test_case(["", "3.6.14", "", "3.6.0"], Some("selects no working etcd"); "none, while it is stopped")]
#[test_case(["3.5.16", "", "3.6.14", "3.6.0"], Some("put that release back at /a/etcd"); "deleted while it runs")]
#[test_case(["3.5.16", "", "", "3.6.0"], Some("has etcd 3.6, and"); "deleted while it is stopped")]
#[test_case(["3.6.14", "3.6.14", "3.6.14", "3.6.0"], None; "a copy")]
#[test_case(["3.6.14", "3.5.16", "3.6.14", "3.6.0"], None; "back to the release that runs")]
#[test_case(["3.6.14", "3.5.16", "", "3.6.0"], None; "back to the series of the data")]
fn a_member_keeps_its_release(versions: [&str; 4], refusal: Option<&str>) {
    let [wanted, version, running, cluster] = versions.map(|text| json!(Some(text).filter(|text| !text.is_empty())));
    let mut seen = serving(0, wanted);
    seen["serving"] = json!(!running.is_null());
    seen["cluster_error"] = json!({});
    seen["binary"] = json!("/b/etcd");
    seen["unit_etcd"] = json!({ "binary": "/a/etcd", "version": version, "running": running, "cluster": cluster });
    let outcome = planned(three(), &[(HOSTS[0], seen)]);
    match refusal {
        Some(refusal) => refused(outcome, &[Code::ReleaseChanged], &[refusal]),
        None => assert!(outcome.is_ok(), "{outcome:?}"),
    }
}

#[test]
fn a_missing_etcd_is_installed_only_in_the_series_of_the_data() {
    let mut seen = serving(0, Value::Null);
    (seen["serving"], seen["cluster_error"]) = (json!(false), json!({}));
    seen["unit_etcd"] = json!({ "binary": "/a/etcd", "version": null, "running": null, "cluster": "3.6.0" });
    let plan = |version: &str| planned(with(&json!({ "etcd_version": version })), &[(HOSTS[0], seen.clone())]);
    refused(
        plan("3.7.4"),
        &[Code::VersionMismatch],
        &["10.0.0.1 has the data of etcd 3.6 but no etcd, and etcd_version asks for 3.7.4"],
    );
    assert!(super::installs(&plan("3.6.17").unwrap()));
    let unversioned = planned(three(), &[(HOSTS[0], seen.clone())]).unwrap();
    assert_eq!(unversioned.values["hosts"][HOSTS[0]]["series"], json!(["3.6"]));
    seen["unit_etcd"]["cluster"] = json!("3.5.0");
    let upgrading =
        [(HOSTS[0], seen), (HOSTS[1], serving(1, json!("3.6.14"))), (HOSTS[2], serving(2, json!("3.5.16")))];
    assert_eq!(planned(three(), &upgrading).unwrap().values["hosts"][HOSTS[0]]["series"], json!(["3.5"]));
}

#[test]
fn an_archive_for_the_architecture_replaces_an_etcd_that_is_too_old() {
    let hosts = HOSTS.map(|host| {
        let mut seen = fresh();
        (seen["version"], seen["architecture"]) = (json!("3.3.25"), json!("arm64"));
        (host, seen)
    });
    refused(
        planned(three(), &hosts),
        &[Code::VersionTooOld],
        &["etcd 3.3.25 on 10.0.0.1 is too old", "linux-arm64.tar.gz -e etcd_version=3."],
    );
    let archive = json!({ "etcd_install_method": "archive", "etcd_archive": "/etcd.tar.gz" });
    assert!(super::installs(&planned(with(&archive), &hosts).unwrap()));
}

#[test]
fn only_hosts_that_install_etcd_need_its_version() {
    let mut archive = json!({ "etcd_install_method": "archive", "etcd_archive": "/etcd-v{version}.tar.gz" });
    let hosts = |version: Value| {
        HOSTS.map(|host| {
            let mut seen = fresh();
            seen["version"] = version.clone();
            (host, seen)
        })
    };
    assert!(planned(with(&archive), &hosts(json!("3.6.14"))).is_ok());
    let needed = ["10.0.0.1 needs etcd, and etcd_archive has {version}"];
    refused(planned(with(&archive), &hosts(Value::Null)), &[Code::ExecutableMissing], &needed);
    archive["etcd_version"] = json!("3.6");
    refused(planned(with(&archive), &hosts(Value::Null)), &[Code::ExecutableMissing], &needed);
    archive["etcd_version"] = json!("3.6.14");
    assert!(planned(with(&archive), &hosts(Value::Null)).is_ok());
}
