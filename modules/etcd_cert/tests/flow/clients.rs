//! The certificates of applications, and the names that a host cannot choose.

use crate::scene::{Scene, strings};
use serde_json::json;

#[test]
fn a_client_loses_the_usage_for_servers_once() {
    let mut scene = Scene::new();
    scene.converge();
    scene.set("usage", json!("client"));
    let (requested, _) = scene.converge();
    assert_eq!(strings(&requested.values["reasons"]), ["it belongs to a client, but is valid for servers too"]);
    assert!(!scene.converge().1);
}

#[test]
fn a_client_gets_no_peer_name() {
    for name in ["quorum-peer-etcd", "QUORUM-PEER-etcd", "*.quorum-peer.corp.example"] {
        let mut scene = Scene::new();
        scene.names = vec![name.into()];
        let csr = scene.requested().unwrap().values["csr"].clone();
        scene.set("usage", json!("client"));
        assert!(scene.signed(&csr).unwrap_err().msg.contains("a client cannot be named"), "{name}");
    }
}

#[test]
fn only_members_add_names_and_only_addresses() {
    let mut scene = Scene::new();
    scene.names.push("192.0.2.7".into());
    let csr = scene.requested().unwrap().values["csr"].clone();
    scene.names.pop();
    assert!(scene.signed(&csr).unwrap_err().msg.contains("it is for the names"));
    scene.set("source_addresses", json!(["quorum-peer-other"]));
    assert!(scene.signed(&csr).unwrap_err().msg.contains("is not an IP address"));
    scene.set("source_addresses", json!(["192.0.2.7"]));
    scene.signed(&csr).unwrap();
    scene.set("usage", json!("client"));
    assert!(scene.signed(&csr).unwrap_err().msg.contains("a client has no source_addresses"));
}

#[test]
fn the_next_ca_does_not_certify_the_old_key_of_a_client() {
    let (mut scene, next) = (Scene::new(), Scene::new());
    scene.set("usage", json!("client"));
    scene.converge();
    next.authority().unwrap();
    let read = |path| std::fs::read_to_string(path).unwrap();
    let [old, new, key] = [scene.ca_file("ca.crt"), next.ca_file("ca.crt"), scene.file("server.key")].map(read);

    std::fs::write(scene.ca_file("ca.crt"), format!("{old}{new}")).unwrap();
    scene.converge();
    assert_eq!(read(scene.file("server.key")), key);

    std::fs::copy(next.ca_file("ca.key"), scene.ca_file("ca.key")).unwrap();
    std::fs::write(scene.ca_file("ca.crt"), format!("{new}{old}")).unwrap();
    scene.converge();
    assert_ne!(read(scene.file("server.key")), key);
    assert!(!scene.converge().1);
}
