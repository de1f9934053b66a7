//! Whom a member lets in.

use super::observe;
use etcd_client::Client;
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};

fn logins(cluster: &Cluster, password: &str) -> Value {
    let facts = observe(cluster, 0, &json!({ "logins": true, "login_user": "root", "login_password": password }));
    assert_eq!(facts["serving"], true, "{facts:#}");
    facts["logins"]["known"].clone()
}

#[test]
fn passwords_are_tried_on_the_member_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::tls());
        let found = |enabled, has_root, accepted, empty: &[&str]| json!({ "enabled": enabled, "has_root": has_root, "accepted": accepted, "empty_password": empty });
        assert_eq!(logins(&cluster, "secret"), found(false, false, false, &[]));
        for command in ["user add root:secret", "user add app:other", "role add root", "user grant-role root root"] {
            cluster.etcdctl(&command.split(' ').collect::<Vec<_>>());
        }
        etcd_cluster::block_on(async {
            let mut connection = super::options(&cluster, 0);
            connection["timeout"] = 60.into();
            let session = etcd_cluster::connection::Session::new(&serde_json::from_value(connection).unwrap())?;
            let add = async |mut etcd: Client| etcd.user_add("open", "", None).await;
            session.connect_any().await?.call("add a user", add).await
        })
        .unwrap();
        assert_eq!(logins(&cluster, "secret"), found(false, true, false, &[]));
        cluster.etcdctl(&["auth", "enable"]);
        assert_eq!(logins(&cluster, "secret"), found(true, true, true, &["open"]), "{version:?}");
        assert_eq!(logins(&cluster, "wrong"), found(true, true, false, &[]), "{version:?}");
    }
}

#[test]
fn every_version_reports_a_wrong_password_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::auth("secret"));
        let with = |password: &str| observe(&cluster, 0, &json!({ "login_user": "root", "login_password": password }));
        assert_eq!(with("secret")["cluster"]["auth"], "on", "{version:?}");
        let facts = with("wrong");
        assert_eq!((&facts["cluster_error"]["kind"], &facts["cluster"]), (&json!("auth"), &Value::Null), "{version:?}");
        assert_eq!(facts["serving"], true, "{version:?}");
    }
}

#[test]
fn a_root_without_a_password_logs_in_by_its_certificate_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::tls());
        let root = cluster.enable_auth_by_certificate();
        let mut options = json!({ "logins": true, "hash": true, "login_user": "root", "login_password": "unused" });
        let facts = observe(&cluster, 0, &options);
        assert_eq!((&facts["serving"], &facts["cluster_error"]["kind"]), (&json!(true), &json!("auth")), "{facts:#}");
        for reason in [&facts["cluster_error"]["reason"], &facts["logins"]["unknown"]] {
            assert!(reason.to_string().contains("only by certificate: set etcd_client_cert_file"), "{facts:#}");
        }
        (options["client_cert"], options["client_key"]) = (json!(root.cert), json!(root.key));
        let facts = observe(&cluster, 0, &options);
        assert_eq!((&facts["cluster_error"], &facts["cluster"]["auth"]), (&Value::Null, &json!("on")), "{facts:#}");
        assert_eq!(facts["logins"]["known"]["accepted"], true, "{facts:#}");
    }
}
