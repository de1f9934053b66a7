//! The CA directory.

use crate::scene::{Scene, call};
use serde_json::json;

#[test]
fn check_mode_predicts_a_new_ca() {
    let mut scene = Scene::new();
    scene.check = true;
    let before = scene.snapshot();
    let predicted = scene.authority().unwrap();
    assert!(predicted.changed);
    let facts = &predicted.values["authorities"][scene.ca_dir().to_str().unwrap()];
    assert_eq!(facts, &json!({"certificate": null, "not_after": null, "fingerprint_sha256": null, "made": true}));
    assert_eq!(scene.snapshot(), before);
}

#[test]
fn an_encrypted_key_is_passed_as_an_option() {
    let mut scene = Scene::new();
    scene.authority().unwrap();
    let key = std::fs::read_to_string(scene.ca_file("ca.key")).unwrap();
    std::fs::write(scene.ca_file("ca.key"), "$ANSIBLE_VAULT;1.1;AES256\n3132\n").unwrap();
    assert!(!scene.authority().unwrap().changed);
    let csr = scene.requested().unwrap().values["csr"].clone();
    let failure = scene.signed(&csr).unwrap_err();
    assert!(failure.msg.contains("ca.key is encrypted with ansible-vault"), "{}", failure.msg);
    scene.set("ca_key", json!(key));
    let signed = scene.signed(&csr).unwrap();
    assert!(signed.values["certificate"].as_str().unwrap().contains("BEGIN CERTIFICATE"));
}

#[test]
fn a_byte_order_mark_is_ignored() {
    let scene = Scene::new();
    scene.authority().unwrap();
    let text = std::fs::read_to_string(scene.ca_file("ca.crt")).unwrap();
    std::fs::write(scene.ca_file("ca.crt"), format!("\u{feff}{text}")).unwrap();
    scene.converge();
    assert_eq!(std::fs::read_to_string(scene.file("ca.crt")).unwrap(), text);
    assert!(!scene.converge().1);
}

#[test]
fn a_request_with_the_address_of_another_member_is_refused() {
    let mut scene = Scene::new();
    scene.names.push("10.0.0.2".into());
    scene.authority().unwrap();
    let csr = scene.requested().unwrap().values["csr"].clone();
    scene.set("peers", json!(["10.0.0.2"]));
    let msg = scene.signed(&csr).unwrap_err().msg;
    assert!(msg.contains("it contains 10.0.0.2, which is the address of another member"), "{msg}");
}

#[test]
fn no_ca_is_created_if_one_directory_is_unusable() {
    let scene = Scene::new();
    let (good, bad) = (scene.file("a"), scene.file("b"));
    std::fs::create_dir(&bad).unwrap();
    std::fs::write(bad.join("ca.key"), "x").unwrap();
    let failure = call(&json!({ "state": "authority", "ca_dirs": [good, bad, good] })).unwrap_err();
    assert!(failure.msg.contains("there is a ca.key but no ca.crt"));
    assert!(!good.exists());
}

#[test]
fn a_private_key_in_the_certificate_file_is_not_passed_on() {
    let scene = Scene::new();
    scene.authority().unwrap();
    let mut text = std::fs::read_to_string(scene.ca_file("ca.key")).unwrap();
    text.push_str(&std::fs::read_to_string(scene.ca_file("ca.crt")).unwrap());
    std::fs::write(scene.ca_file("ca.crt"), text).unwrap();
    assert!(!scene.ca_pem().as_str().unwrap().contains("PRIVATE"));
}

#[test]
fn a_readable_key_and_an_expiring_ca_cause_warnings() {
    let mut scene = Scene::new();
    scene.set("ca_validity_days", json!(20));
    scene.authority().unwrap();
    let open = std::os::unix::fs::PermissionsExt::from_mode(0o644);
    std::fs::set_permissions(scene.ca_file("ca.key"), open).unwrap();
    let warnings = scene.authority().unwrap().warnings;
    assert!(warnings[0].contains("ca.key (mode 0644)"), "{warnings:?}");
    assert!(warnings[1].contains("plan its rotation"), "{warnings:?}");
    let csr = scene.requested().unwrap().values["csr"].clone();
    let signed = scene.signed(&csr).unwrap();
    assert!(signed.warnings[0].contains("expires with its CA"), "{:?}", signed.warnings);
}
