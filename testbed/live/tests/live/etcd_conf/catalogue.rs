//! Our tables of keys and cipher suites agree with the executables of etcd.

use etcd_config::catalogue::{KEYS, SECURITY};
use etcd_config::version::Version as Release;
use etcd_files::ciphers::SUITES;
use etcd_files::trial::complaint;
use etcd_testbed::Version;
use nix::unistd::{Gid, Uid};
use serde_json::json;
use std::path::Path;
use test_case::test_case;

/// Executables contain the JSON tags of their structs. This covers releases without published source modules, such as a
/// distribution's 3.4.
#[test_case(Version::V3_4)]
#[test_case(Version::V3_5)]
#[test_case(Version::V3_6)]
#[test_case(Version::V3_7)]
fn the_table_is_what_the_executable_reads_by_version(version: Version) {
    let program = version.executable("etcd");
    let bytes = std::fs::read(&program).unwrap();
    let output = std::process::Command::new(&program).arg("--version").output().unwrap();
    let at = Release::from_output(&String::from_utf8_lossy(&output.stdout)).unwrap();
    let text = String::from_utf8_lossy(&bytes);
    let tags: std::collections::BTreeSet<&str> = text
        .split("json:\"")
        .skip(1)
        .filter_map(|rest| rest.split(['"', ',']).next())
        .filter(|tag| tag.len() < 64)
        .collect();
    for key in KEYS.iter().chain(SECURITY) {
        // Short names are also used by other structs, so their presence proves nothing.
        let telling = key.name.contains('-');
        if key.known_by(Some(at)) {
            assert!(tags.contains(key.name), "etcd {at} does not know {}", key.name);
        } else if telling {
            assert!(!tags.contains(key.name), "etcd {at} knows {}", key.name);
        }
    }
}

#[test]
fn all_versions_accept_all_cipher_suites_by_version() {
    for version in Version::ALL {
        let config = json!({ "name": "a", "cipher-suites": SUITES }).as_object().cloned().unwrap();
        let owner = (Uid::effective().as_raw(), Gid::effective().as_raw());
        assert_eq!(complaint(&config, &version.executable("etcd"), owner, Path::exists).unwrap(), None);
    }
}
