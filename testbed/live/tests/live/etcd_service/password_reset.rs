//! The state `password_reset`, when nobody knows root's password.

use super::run;
use etcd_testbed::{Cluster, Options, Version};
use serde_json::json;

#[test]
fn root_gets_a_new_password_on_all_members_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let members = if version == Version::V3_4 { 1 } else { 3 };
        let cluster = Cluster::start(version, members, Options::auth("Lost.1"));
        cluster.etcdctl(&["put", "kept", "value"]);
        let (member, runtime) = (cluster.member(0), tempfile::tempdir().unwrap());
        let reset = json!({
            "state": "password_reset", "binary": version.executable("etcd"), "config_file": member.config_file(),
            "runtime_dir": runtime.path().join("etcd"), "login_user": "root", "login_password": "New.1",
        });
        assert!(run(&cluster, 0, &reset, false).unwrap_err().msg.contains("stop it first"));
        assert!(run(&cluster, 0, &reset, true).unwrap().changed);
        assert!(cluster.etcdctl(&["get", "kept"]).contains("value"));
        member.stop();
        assert!(run(&cluster, 0, &reset, false).unwrap().changed);
        assert_eq!(runtime.path().read_dir().unwrap().count(), 0, "the certificate is left");
        member.start();
        for endpoint in cluster.endpoints() {
            let get = |user| cluster.etcdctl_as(user, &["--endpoints", &endpoint, "get", "kept"]);
            assert!(get(Some("root:New.1")).unwrap().contains("value"), "{version:?}");
            assert!(get(Some("root:Lost.1")).unwrap_err().contains("authentication failed"), "{version:?}");
            assert!(get(None).unwrap_err().contains("user name is empty"), "{version:?}");
        }
    }
}
