//! Who passes on the peer port.

use super::run_thrice;
use crate::etcd_conf::servers::{Server, options, role_config};
use etcd_testbed::{CertFiles, Leaf, Pki, Version, program};
use serde_json::json;
use std::io::Write;
use std::process::Stdio;

const NAME: &str = "quorum-peer-etcd";

/// Whether the port lists the members for this certificate.
fn passes(url: &str, files: &CertFiles) -> bool {
    let mut command = program("openssl", "openssl");
    command.args(["s_client", "-quiet", "-connect", url.trim_start_matches("https://")]);
    command.arg("-cert").arg(&files.cert).arg("-key").arg(&files.key);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    // A rejected client may have exited already.
    let _ = child.stdin.take().unwrap().write_all(b"GET /members HTTP/1.0\r\n\r\n");
    String::from_utf8_lossy(&child.wait_with_output().unwrap().stdout).contains("peerURLs")
}

#[test]
fn only_certificates_with_the_peer_name_pass_in_all_versions_by_version() {
    for version in Version::ALL {
        let directory = tempfile::tempdir().unwrap();
        let pki = Pki::create(&directory.path().join("pki"), "testbed");
        let issue = |file: &str, name: &str| {
            let names = vec!["127.0.0.1".into(), name.into()];
            pki.issue(file, &Leaf { common_name: Some(NAME.into()), names, expired: false })
        };
        let member = issue("member", NAME);
        let mut config = role_config(directory.path(), &pki, "a");
        config["peer-transport-security"]["cert-file"] = json!(member.cert);
        config["peer-transport-security"]["key-file"] = json!(member.key);
        let url = config["listen-peer-urls"][0].as_str().unwrap().to_owned();
        config["peer-transport-security"]["allowed-hostname"] = json!([NAME]);
        run_thrice(&options(directory.path(), config, version));

        let mut server = Server::start(version, &directory.path().join("etcd.conf"));
        assert!(server.settle(), "{}", server.said());
        let passing = [member, issue("application", "app"), issue("other", "quorum-peer-other")];
        assert_eq!(passing.map(|files| passes(&url, &files)), [true, false, false], "{}", version.series());
    }
}
