//! The record that saves later runs the logins.

use super::{actions, call, can_log_in, ok, preview};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;

/// The number of logins so far.
fn logins(cluster: &Cluster) -> u64 {
    let labels = r#"grpc_code="OK",grpc_method="Authenticate",grpc_service="etcdserverpb.Auth",grpc_type="unary""#;
    cluster.member(0).metric(&format!("grpc_server_handled_total{{{labels}}}")).unwrap_or_default() as u64
}

#[test]
fn a_run_without_a_change_logs_in_as_root_only_by_version() {
    for version in [Version::V3_5, Version::V3_6, Version::V3_7] {
        let cluster = Cluster::start(version, 1, Options::tls());
        let path = cluster.directory().join("users.json");
        let users: Vec<Value> = (0..20)
            .map(|index| json!({ "name": format!("app-{index}"), "password": format!("s3cret-{index}") }))
            .collect();
        let options = json!({ "root_password": "S3cret!", "users": users, "record": path });
        let made = ok(&cluster, &options);
        assert_eq!(preview(&cluster, &options), Some(vec![]));
        assert_eq!(std::fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert!(!std::fs::read_to_string(&path).unwrap().contains("s3cret"));

        let before = logins(&cluster);
        assert_eq!(preview(&cluster, &options), Some(vec![]));
        assert_eq!(logins(&cluster), before, "{version:?}: it logged in");
        assert!(before > 0, "{version:?}: this etcd has no metric of logins");
        let again = ok(&cluster, &options);
        assert_eq!(logins(&cluster), before + 1, "{version:?}");
        assert_eq!((&again["changed"], &again["auth"]), (&json!(false), &made["auth"]));

        // A password that was changed elsewhere is corrected by the next run.
        let other = json!({ "root_password": "S3cret!", "users": [{ "name": "app-7", "password": "other" }] });
        assert_eq!(actions(&ok(&cluster, &other)), ["set the password of app-7"]);
        assert_eq!(preview(&cluster, &options).unwrap(), ["set the password of app-7"]);
        assert_eq!(actions(&ok(&cluster, &options)), ["set the password of app-7"]);
        assert!(can_log_in(&cluster, "app-7", "s3cret-7"));

        // Changed options are applied too.
        let mut changed = options.clone();
        changed["users"][3]["password"] = "newer".into();
        assert_eq!(actions(&ok(&cluster, &changed)), ["set the password of app-3"]);
        changed["root_password"] = "wrong".into();
        assert!(call(&cluster, &changed).is_err());
        assert_eq!(preview(&cluster, &changed), None);
        // Only the module writes the record.
        changed["root_password"] = "S3cret!".into();
        assert_eq!(preview(&cluster, &changed), Some(vec![]));
        std::fs::remove_file(&path).unwrap();
        assert_eq!(preview(&cluster, &changed), None);
    }
}
