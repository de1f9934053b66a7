//! Issued certificates with real etcd servers and clients.

use crate::etcd_cert::openssl::openssl;
use crate::etcd_cert::scene::Scene;
use etcd_testbed::{Version, free_port, wait_for};
use serde_json::json;
use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, Stdio};

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts one of two members. They are healthy only if they trust each other.
fn start(scene: &Scene, version: Version, name: &str, ports: [u16; 4]) -> Server {
    let file = |name: &str| scene.file(name).display().to_string();
    let (cert, key, ca) = (file("server.crt"), file("server.key"), file("ca.crt"));
    let [url, peer, client_b, peer_b] = ports.map(|port| format!("https://127.0.0.1:{port}"));
    let cluster = format!("a={peer},b={peer_b}");
    let (url, peer) = if name == "a" { (url, peer) } else { (client_b, peer_b) };
    let log = File::create(scene.file(&format!("{name}.log"))).unwrap();
    let child = Command::new(version.executable("etcd"))
        .args(["--name", name, "--data-dir", &file(&format!("data-{name}")), "--initial-cluster", &cluster])
        .args(["--listen-client-urls", &url, "--advertise-client-urls", &url])
        .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
        .args(["--cert-file", &cert, "--key-file", &key, "--trusted-ca-file", &ca, "--client-cert-auth"])
        .args(["--peer-cert-file", &cert, "--peer-key-file", &key, "--peer-trusted-ca-file", &ca])
        .args(["--peer-client-cert-auth"])
        .stdout(Stdio::null())
        .stderr(log)
        .spawn()
        .unwrap();
    Server(child)
}

/// Whether etcdctl, with the host's certificate, reports the member as healthy.
fn healthy(scene: &Scene, version: Version, port: u16) -> bool {
    let file = |name: &str| scene.file(name).display().to_string();
    let output = Command::new(version.executable("etcdctl"))
        .args(["endpoint", "health", "--command-timeout", "10s"])
        .args(["--endpoints", &format!("https://127.0.0.1:{port}")])
        .args(["--cacert", &file("ca.crt"), "--cert", &file("server.crt"), "--key", &file("server.key")])
        .output()
        .unwrap();
    output.status.success()
}

fn await_health(scene: &Scene, version: Version, port: u16) {
    wait_for("the member to be healthy", || healthy(scene, version, port));
}

#[test]
fn etcd_uses_a_renewed_certificate_without_a_restart_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let mut scene = Scene::new();
        if version != Version::V3_6 {
            let key = "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ca.key";
            scene.make_authority(key, "/DC=example/DC=corp/OU=one/OU=two/CN=ca");
        }
        scene.converge();
        let ports = [(); 4].map(|()| free_port());
        let first = start(&scene, version, "a", ports);
        let second = start(&scene, version, "b", ports);
        await_health(&scene, version, ports[0]);
        scene.set("new_key", json!(true));
        scene.converge();
        assert!(healthy(&scene, version, ports[0]), "{}: not healthy after the renewal", version.series());
        assert_eq!(served(ports[0], &scene), scene.openssl("x509 -in etcd/server.crt -outform PEM").stdout);
        // A restarted member can connect with the new certificate.
        drop(second);
        let second = start(&scene, version, "b", ports);
        await_health(&scene, version, ports[2]);
        drop((first, second));
    }
}

/// The certificate that the server presents.
fn served(port: u16, scene: &Scene) -> Vec<u8> {
    let shown = scene.openssl(&format!(
        "s_client -connect 127.0.0.1:{port} -CAfile etcd/ca.crt -cert etcd/server.crt -key etcd/server.key"
    ));
    let path = scene.file("shown");
    std::fs::write(&path, shown.stdout).unwrap();
    openssl(Path::new("/"), &format!("x509 -in {} -outform PEM", path.display())).stdout
}

#[test]
fn issued_certificates_pass_the_strict_checks_of_openssl() {
    let mut scene = Scene::new();
    scene.common_name = String::new();
    scene.converge();
    for purpose in ["sslserver", "sslclient"] {
        scene.openssl(&format!("verify -x509_strict -purpose {purpose} -CAfile etcd/ca.crt etcd/server.crt"));
    }
    scene.openssl("verify -x509_strict -verify_ip ::1 -CAfile etcd/ca.crt etcd/server.crt");
    scene.openssl("verify -x509_strict -verify_hostname localhost -CAfile etcd/ca.crt etcd/server.crt");
    let text = String::from_utf8(scene.openssl("x509 -in etcd/server.crt -noout -text").stdout).unwrap();
    for part in [
        "TLS Web Server Authentication, TLS Web Client Authentication",
        "Subject Key Identifier",
        "Authority Key Identifier",
        "CA:FALSE",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn the_certificate_of_a_client_is_not_valid_for_servers() {
    let mut scene = Scene::new();
    scene.set("usage", json!("client"));
    scene.converge();
    let purposes = String::from_utf8(scene.openssl("x509 -in etcd/server.crt -noout -purpose").stdout).unwrap();
    assert!(purposes.contains("\nSSL client : Yes") && purposes.contains("\nSSL server : No"), "{purposes}");
}

/// Other members and applications may have such a key too.
#[test]
fn keys_of_other_programs_get_no_certificate() {
    for command in
        ["genrsa -out server.key 2048", "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out server.key"]
    {
        let scene = Scene::new();
        scene.authority().unwrap();
        openssl(&scene.file(""), command);
        scene.openssl(
            "req -x509 -key etcd/server.key -CA pki/ca/ca.crt -CAkey pki/ca/ca.key -subj /CN=etcd-1 -out etcd/server.crt",
        );
        let key = std::fs::read(scene.file("server.key")).unwrap();
        assert_eq!(scene.converge().0.values["new_key"], true, "{command}");
        assert_ne!(std::fs::read(scene.file("server.key")).unwrap(), key, "{command}");
        scene.openssl("verify -x509_strict -CAfile etcd/ca.crt etcd/server.crt");
        assert!(!scene.converge().1, "{command}");
    }
}

#[test]
fn requests_for_keys_of_other_types_are_signed() {
    for (command, usage) in [
        ("genrsa -traditional -out server.key 2048", "Digital Signature, Key Encipherment"),
        ("ecparam -name prime256v1 -genkey -out server.key", "Digital Signature"),
        ("ecparam -name secp384r1 -genkey -out server.key", "Digital Signature"),
        ("genpkey -algorithm ED25519 -out server.key", "Digital Signature"),
    ] {
        let mut scene = Scene::new();
        scene.names = vec!["etcd-1".into()];
        scene.authority().unwrap();
        openssl(&scene.file(""), command);
        let digest = if command.contains("384") { "sha384" } else { "sha256" };
        let csr = scene.openssl(&format!(
            "req -new -{digest} -key etcd/server.key -subj /CN=etcd-1 -addext subjectAltName=DNS:etcd-1"
        ));
        let signed = scene.signed(&json!(String::from_utf8(csr.stdout).unwrap())).unwrap();
        scene.present(&signed.values["certificate"]).unwrap();
        let text = String::from_utf8(scene.openssl("x509 -in etcd/server.crt -noout -text").stdout).unwrap();
        assert!(text.contains(&format!("{usage}\n")), "{command}: {text}");
        scene.openssl("verify -x509_strict -CAfile etcd/ca.crt etcd/server.crt");
        assert!(!scene.converge().1, "{command}");
        // The CA has signed it, but it was not generated here.
        scene.names.push("localhost".into());
        assert_eq!(scene.converge().0.values["new_key"], true, "{command}");
    }
}
