//! The user's own certificates: copied from files, or signed by a command.

use crate::scene::{Scene, call, mode};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use serde_json::{Value, json};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

/// A host with a certificate, whose files stand for the user's.
fn issued() -> Scene {
    let scene = Scene::new();
    scene.converge();
    scene
}

fn copy(host: &Scene, certificate: &Scene, key: &Scene, ca: &Scene) -> Result<Outcome, Failure> {
    let files = json!({ "certificate_src": certificate.file("server.crt"), "key_src": key.file("server.key"), "ca_src": ca.file("ca.crt") });
    call(&host.host_options("copied", &files))
}

#[test]
fn files_are_copied_once() {
    let (host, own) = (Scene::new(), issued());
    assert!(copy(&host, &own, &own, &own).unwrap().changed);
    for name in ["server.crt", "server.key", "ca.crt"] {
        assert_eq!(fs::read(host.file(name)).unwrap(), fs::read(own.file(name)).unwrap(), "{name}");
    }
    assert_eq!(mode(&host.file("server.key")) & 0o007, 0);
    assert!(!copy(&host, &own, &own, &own).unwrap().changed);
}

#[test]
fn linked_files_are_followed_and_never_changed() {
    let (mut host, mut own) = (Scene::new(), issued());
    fs::set_permissions(own.file("server.key"), Permissions::from_mode(0o600)).unwrap();
    // The copies of an earlier release become links.
    copy(&host, &own, &own, &own).unwrap();
    host.set("link", json!(true));
    assert!(copy(&host, &own, &own, &own).unwrap().changed);
    assert_eq!(mode(&own.file("server.key")), 0o600);
    own.set("new_key", json!(true));
    own.converge();
    for name in ["server.crt", "server.key"] {
        assert_eq!(fs::read(host.file(name)).unwrap(), fs::read(own.file(name)).unwrap(), "{name}");
    }
    assert!(!copy(&host, &own, &own, &own).unwrap().changed);
    // An issued certificate replaces the links, with a key of its own.
    let before = own.snapshot();
    host.set("replace_foreign", json!(true));
    assert_eq!(host.converge().0.values["new_key"], true);
    assert!(!host.file("server.key").is_symlink() && !host.file("server.crt").is_symlink());
    assert_eq!(own.snapshot(), before);
}

#[test]
fn names_that_only_the_certificate_of_the_user_has_are_reported() {
    let (mut host, mut own) = (Scene::new(), Scene::new());
    own.names.push("etcd.example.com".into());
    own.converge();
    host.set("link", json!(true));
    copy(&host, &own, &own, &own).unwrap();
    host.set("replace_foreign", json!(true));
    let warnings = host.converge().0.warnings.join("\n");
    assert!(warnings.contains("lacks these names of the old one: etcd.example.com;"), "{warnings}");
}

#[test]
fn the_key_of_a_cloned_host_gets_no_certificate() {
    let mut host = issued();
    host.common_name = "etcd-2".into();
    assert_eq!(host.converge().0.values["new_key"], true);
}

#[test]
fn all_problems_of_files_are_named_and_nothing_is_written() {
    let (mut host, own, other) = (Scene::new(), issued(), issued());
    host.names.push("db1.example.com".into());
    let before = host.snapshot();
    let message = copy(&host, &own, &other, &other).unwrap_err().msg;
    for problem in [
        "no CA in the CA file has issued it",
        "the key of another certificate",
        "lacks the subject alternative name db1.example.com",
    ] {
        assert!(message.contains(problem), "{message}");
    }
    assert_eq!(host.snapshot(), before);
}

#[test]
fn the_output_of_a_command_is_checked() {
    let (mut host, other) = (Scene::new(), issued());
    let csr: Value = host.requested().unwrap().values["csr"].take();
    let another_key = format!("cat {}", other.file("server.crt").display());
    for (command, cause) in [
        ("echo no token for $ETCD_CERT_COMMON_NAME >&2; exit 3", "no token for etcd-1"),
        ("echo pending", "in its output"),
        (another_key.as_str(), "is for another key"),
    ] {
        host.set("sign_command", command.into());
        let message = host.signed(&csr).unwrap_err().msg;
        assert!(message.contains(cause), "{message}");
    }
}
