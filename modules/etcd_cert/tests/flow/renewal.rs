//! When certificates are renewed.

use crate::scene::{Scene, mode, strings};
use etcd_errors::ErrorKind;
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;

#[test]
fn a_new_host_gets_a_certificate_and_a_second_run_changes_nothing() {
    let scene = Scene::new();
    let (requested, changed) = scene.converge();
    assert!(changed);
    assert_eq!(requested.values["needed"], json!(["certificate", "authority"]));
    assert_eq!(strings(&requested.values["reasons"]), ["there is no certificate", "there is no private key"]);
    assert_eq!(requested.values["certificate"], Value::Null);
    assert_eq!(mode(&scene.file("server.key")), 0o640);
    assert_eq!(mode(&scene.file("server.crt")), 0o644);
    assert_eq!(mode(&scene.file("ca.crt")), 0o644);
    assert!(!scene.file(".server.key.quorum-new").exists());
    let before = scene.snapshot();
    let (again, changed) = scene.converge();
    assert!(!changed && again.diff.is_empty() && again.warnings.is_empty());
    assert_eq!(again.values["needed"], json!([]));
    assert_eq!(again.values["csr"], Value::Null);
    let facts = &again.values["certificate"];
    assert_eq!(facts["subject"], "CN=etcd-1");
    assert_eq!(facts["issuer"], "CN=quorum.etcd CA");
    let days = facts["remaining_days"].as_i64().unwrap();
    assert!((3649..=3650).contains(&days), "{days}");
    assert_eq!(facts["subject_alt_names"], json!(["127.0.0.1", "::1", "etcd-1", "localhost"]));
    assert_eq!(scene.snapshot(), before);
}

#[test]
fn results_contain_no_private_key() {
    let mut scene = Scene::new();
    let mut seen = String::new();
    for check in [true, false, true] {
        scene.check = check;
        scene.set("new_key", json!(true));
        let requested = scene.requested().unwrap();
        let csr = requested.values["csr"].clone();
        seen.push_str(&serde_json::to_string(&ansible_protocol::success_result(requested, true)).unwrap());
        let signed = scene.signed(&csr).unwrap();
        let certificate = signed.values["certificate"].clone();
        seen.push_str(&serde_json::to_string(&ansible_protocol::success_result(signed, true)).unwrap());
        if let Ok(present) = scene.present(&certificate) {
            seen.push_str(&serde_json::to_string(&ansible_protocol::success_result(present, true)).unwrap());
        }
    }
    assert!(seen.contains("a new private key") && !seen.contains("PRIVATE KEY"), "{seen}");
}

#[test]
fn check_mode_predicts_a_new_certificate() {
    let mut scene = Scene::new();
    scene.check = true;
    let before = scene.snapshot();
    let requested = scene.requested().unwrap();
    assert!(requested.changed && requested.values["csr"].is_null());
    // Null, or an empty string from ansible-core before 2.19.
    assert!(scene.signed(&Value::Null).unwrap().changed);
    assert!(scene.signed(&json!("")).unwrap().changed);
    let present = scene.present(&Value::Null).unwrap();
    assert!(present.changed);
    assert_eq!(present.values["ca_changed"], true);
    assert_eq!(present.diff.len(), 2, "{:?}", present.diff);
    assert_eq!(scene.snapshot(), before);
}

/// If the key is kept, check mode can issue the certificate, and show what would be installed.
#[test]
fn check_mode_shows_the_renewed_certificate() {
    let mut scene = Scene::new();
    scene.converge();
    scene.names.push("10.9.8.7".into());
    scene.check = true;
    let before = scene.snapshot();
    let requested = scene.requested().unwrap();
    assert!(!requested.changed, "the host changes only when the certificate is installed");
    let signed = scene.signed(&requested.values["csr"]).unwrap();
    let present = scene.present(&signed.values["certificate"]).unwrap();
    assert!(present.changed && !present.values["ca_changed"].as_bool().unwrap());
    assert_eq!(present.diff.len(), 1);
    assert!(!present.diff[0].before.contains("10.9.8.7") && present.diff[0].after.contains("10.9.8.7"));
    assert_eq!(scene.snapshot(), before);
    scene.check = false;
    scene.converge();
    assert!(!scene.converge().1);
}

#[test]
fn a_certificate_is_renewed_in_time_with_the_same_key() {
    let mut scene = Scene::new();
    scene.set("validity_days", json!(100));
    scene.converge();
    let key = std::fs::read(scene.file("server.key")).unwrap();
    scene.set("renew_before_days", json!(99));
    assert!(!scene.converge().1, "99 days and some hours are left");
    scene.set("validity_days", json!(200));
    scene.set("renew_before_days", json!(101));
    let (requested, changed) = scene.converge();
    assert!(changed);
    assert!(strings(&requested.values["reasons"])[0].starts_with("it expires within 101 days, at "));
    assert_eq!(requested.values["needed"], json!(["certificate"]));
    assert_eq!(requested.values["new_key"], false);
    assert_eq!(std::fs::read(scene.file("server.key")).unwrap(), key);
    assert!(!scene.converge().1);
}

#[test]
fn changed_names_renew_the_certificate() {
    let mut scene = Scene::new();
    scene.converge();
    scene.names = vec!["ETCD-1".into(), "::1".into(), "10.0.0.9".into(), "127.0.0.1".into()];
    scene.common_name = String::new();
    let (requested, _) = scene.converge();
    let reasons = strings(&requested.values["reasons"]);
    assert_eq!(
        reasons,
        [
            "its common name is \"etcd-1\", not \"\"",
            "its subject alternative names: lacks 10.0.0.9; has unwanted localhost"
        ]
    );
    let (again, changed) = scene.converge();
    assert!(!changed, "{:?}", again.values);
    assert_eq!(again.values["certificate"]["subject"], "");
}

#[test]
fn a_new_key_is_installed_together_with_its_certificate() {
    let mut scene = Scene::new();
    scene.converge();
    let key = std::fs::read(scene.file("server.key")).unwrap();
    scene.set("new_key", json!(true));
    let requested = scene.requested().unwrap();
    assert!(requested.changed);
    assert_eq!(std::fs::read(scene.file("server.key")).unwrap(), key);
    assert_eq!(mode(&scene.file(".server.key.quorum-new")), 0o600);
    scene.converge();
    assert_ne!(std::fs::read(scene.file("server.key")).unwrap(), key);
    assert!(!scene.file(".server.key.quorum-new").exists());
    scene.extra.clear();
    assert!(!scene.converge().1);
}

#[test]
fn owners_and_modes_are_corrected_without_a_new_certificate() {
    let mut scene = Scene::new();
    scene.converge();
    std::fs::set_permissions(scene.file("server.key"), PermissionsExt::from_mode(0o644)).unwrap();
    std::fs::set_permissions(scene.file("ca.crt"), PermissionsExt::from_mode(0o600)).unwrap();
    scene.check = true;
    let predicted = scene.requested().unwrap();
    scene.check = false;
    let requested = scene.requested().unwrap();
    assert!(predicted.changed && requested.changed);
    assert_eq!(predicted.diff, requested.diff);
    assert!(requested.diff[0].before.contains("mode: 0644") && requested.diff[0].after.contains("mode: 0640"));
    assert!(requested.warnings[0].contains("every user could access "), "{:?}", requested.warnings);
    assert_eq!(requested.values["needed"], json!([]));
    assert_eq!((mode(&scene.file("server.key")), mode(&scene.file("ca.crt"))), (0o640, 0o644));
    assert!(!scene.converge().1);
}

#[test]
fn a_certificate_of_another_ca_is_replaced_only_on_request() {
    let mut scene = Scene::new();
    scene.converge();
    let before = scene.snapshot();
    std::fs::rename(scene.ca_dir(), scene.file("old-ca")).unwrap();
    scene.set("ca_common_name", json!("another CA"));
    scene.authority().unwrap();
    for result in [scene.requested(), scene.present(&Value::Null)] {
        let failure = result.unwrap_err();
        assert_eq!(failure.kind, ErrorKind::Conflict);
        let old = "was issued by \"CN=quorum.etcd CA\" (";
        let new = "the CA on the controller is \"CN=another CA\" (";
        assert!(failure.msg.contains(old) && failure.msg.contains(new), "{}", failure.msg);
        assert!(failure.msg.contains("etcd_force=foreign_ca"));
    }
    let of = |files: Vec<(std::path::PathBuf, u32, Vec<u8>)>, name: &str| {
        files.into_iter().find(|(path, ..)| path.ends_with(name)).unwrap()
    };
    assert_eq!(of(scene.snapshot(), "etcd/server.crt"), of(before, "etcd/server.crt"));
    scene.set("replace_foreign", json!(true));
    let (requested, _) = scene.converge();
    assert_eq!(strings(&requested.values["reasons"]), ["it was issued by another CA, \"CN=quorum.etcd CA\""]);
    scene.extra.clear();
    assert!(!scene.converge().1);
}

#[test]
fn a_ca_is_rotated_in_three_steps() {
    let mut scene = Scene::new();
    scene.converge();
    let old = std::fs::read_to_string(scene.ca_file("ca.crt")).unwrap();
    let other = Scene::new();
    other.authority().unwrap();
    let new = std::fs::read_to_string(other.ca_file("ca.crt")).unwrap();
    let key = std::fs::read_to_string(other.ca_file("ca.key")).unwrap();

    std::fs::write(scene.ca_file("ca.crt"), format!("{old}{new}")).unwrap();
    let (trusting, _) = scene.converge();
    assert_eq!(trusting.values["needed"], json!(["authority"]));

    std::fs::write(scene.ca_file("ca.key"), key).unwrap();
    assert!(scene.authority().unwrap_err().msg.contains("put the key's own certificate first"));
    std::fs::write(scene.ca_file("ca.crt"), format!("{new}{old}")).unwrap();
    let (reissued, _) = scene.converge();
    assert_eq!(reissued.values["needed"], json!(["certificate"]));
    assert!(!scene.converge().1);

    std::fs::write(scene.ca_file("ca.crt"), new).unwrap();
    let (closing, _) = scene.converge();
    assert_eq!(closing.values["needed"], json!(["authority"]));
    scene.check = true;
    assert!(!scene.converge().1);
}

#[test]
fn a_request_for_another_subject_is_refused() {
    let mut scene = Scene::new();
    let csr = scene.requested().unwrap().values["csr"].clone();
    scene.names.push("10.0.0.1".into());
    let failure = scene.signed(&csr).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Tls);
    assert!(failure.msg.contains("it is for the names 127.0.0.1, ::1, etcd-1, localhost, not 10.0.0.1, "));
    scene.names.pop();
    scene.common_name = "root".into();
    let failure = scene.signed(&csr).unwrap_err();
    assert!(failure.msg.contains("its subject is \"CN=etcd-1\", not CN=\"root\""), "{}", failure.msg);
    scene.common_name = "etcd-1".into();
    let failure = scene.signed(&json!("hello")).unwrap_err();
    assert!(failure.msg.contains("it is not a certificate request in PEM format"), "{}", failure.msg);
    // Changes one letter in the last line, which belongs to the signature.
    let mut lines: Vec<String> = csr.as_str().unwrap().lines().map(Into::into).collect();
    let line = lines.len() - 2;
    let letter = if lines[line].starts_with('A') { "B" } else { "A" };
    lines[line].replace_range(0..1, letter);
    let failure = scene.signed(&json!(lines.join("\n"))).unwrap_err();
    assert!(failure.msg.contains("signature"), "{}", failure.msg);
}

#[test]
fn all_invalid_options_are_reported_together() {
    let msg = crate::scene::call(&json!({ "state": "requested", "common_name": "a", "subject_alt_names": [],
        "validity_days": 0, "renew_before_days": -1, "key_mode": "0999", "ca_common_name": "x".repeat(65) }))
    .unwrap_err()
    .msg;
    for part in [
        "validity_days must",
        "renew_before_days must",
        "key_mode must",
        "ca_common_name is longer",
        "subject_alt_names is empty",
    ] {
        assert!(msg.contains(part), "{part}: {msg}");
    }
}

#[test]
fn a_short_validity_does_not_conflict_with_defaults_of_other_states() {
    let mut scene = Scene::new();
    scene.set("validity_days", json!(30));
    scene.set("renew_before_days", json!(10));
    let csr = scene.requested().unwrap().values["csr"].clone();
    // The role passes only validity_days to `signed`, and neither option to `present`.
    scene.extra.shift_remove("renew_before_days");
    let certificate = scene.signed(&csr).unwrap().values["certificate"].clone();
    scene.extra.clear();
    scene.present(&certificate).unwrap();
    std::fs::remove_file(scene.file("ca.crt")).unwrap();
    let installed = scene.present(&Value::Null).unwrap();
    assert!(installed.changed && installed.values["ca_changed"] == true);
}

/// A CA that has not expired still signs in check mode, while its renewed certificate does not exist.
#[test]
fn check_mode_predicts_a_certificate_of_a_ca_that_it_would_renew() {
    let mut scene = Scene::new();
    scene.converge();
    let before = scene.snapshot();
    scene.check = true;
    scene.set("replace_foreign", json!(true));
    let requested = scene.requested_of(&json!(null)).unwrap();
    let certificate = scene.signed(&requested.values["csr"]).unwrap().values["certificate"].clone();
    assert!(certificate.is_string());
    assert!(
        crate::scene::call(&scene.host_options("present", &json!({ "certificate": certificate }))).unwrap().changed
    );
    assert_eq!(scene.snapshot(), before);
}
