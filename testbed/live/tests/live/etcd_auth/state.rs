//! The module reaches the desired state.

use super::{actions, call, can_log_in, converge, ok, single};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::json;

#[test]
fn enabling_on_a_fresh_cluster_and_disabling_again_by_version() {
    for version in Version::ALL {
        let cluster = single(version);
        let done = converge(&cluster, &json!({ "root_password": "S3cret!" }));
        let wanted = ["add role root", "add user root", "grant role root to user root", "enable authentication"];
        assert_eq!(actions(&done), wanted, "{version:?}");
        let auth = json!({
            "enabled": true,
            "users": [{ "name": "root", "roles": ["root"] }],
            "roles": [{ "name": "root", "permissions": [{ "permission": "readwrite", "key": "", "prefix": true }] }],
        });
        assert_eq!(done["auth"], auth);
        assert!(can_log_in(&cluster, "root", "S3cret!"));
        assert!(cluster.etcdctl_as(None, &["get", "key"]).is_err());
        let done = converge(&cluster, &json!({ "root_password": "S3cret!", "enabled": false }));
        assert_eq!(actions(&done), ["disable authentication"]);
        cluster.etcdctl_as(None, &["put", "key", "value"]).unwrap();
    }
}

/// In check mode, before the cluster exists: there is nothing to query, and no certificate to connect with.
#[test]
fn check_mode_predicts_the_state_of_a_cluster_that_does_not_exist_yet() {
    let cluster = single(Version::Debian);
    let mut options = json!({
        "root_password": "S3cret!",
        "roles": [{ "name": "app", "permissions": [{ "permission": "read", "key": "/app/", "prefix": true }] }],
        "users": [{ "name": "app", "password": "s3cret", "roles": ["app"] }],
    });
    let done = converge(&cluster, &options);
    options["_ansible_check_mode"] = true.into();
    options["predicted_new"] = true.into();
    options["endpoints"] = json!(["https://127.0.0.1:1"]);
    options["ca_cert"] = "/nonexistent/ca.crt".into();
    let predicted = ok(&cluster, &options);
    for part in ["changed", "auth", "actions", "diff"] {
        assert_eq!(predicted[part], done[part], "{part}");
    }
    // The option has no effect outside of check mode.
    options["_ansible_check_mode"] = false.into();
    assert!(call(&cluster, &options).is_err());
}

#[test]
fn users_roles_and_permissions_are_created_changed_and_deleted_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = single(version);
        let role = |permission: &str| {
            json!({ "name": "app", "permissions": [
                { "permission": permission, "key": "/app/", "prefix": true },
                { "permission": "read", "key": "/app/" },
                { "permission": "read", "key": "/a", "range_end": "/b" },
                { "permission": "write", "key": "/z", "range_end": "\u{0}" },
            ]})
        };
        let mut options = json!({
            "root_password": "S3cret!",
            "roles": [role("read"), { "name": "all", "permissions": [{ "permission": "readwrite", "prefix": true }] }],
            "users": [
                { "name": "app", "password": "app's own", "roles": ["app"] },
                { "name": "ops", "password": "ops' own", "roles": ["root", "all"] },
            ],
        });
        converge(&cluster, &options);
        let as_app = |arguments: &[&str]| cluster.etcdctl_as(Some("app:app's own"), arguments);
        as_app(&["get", "/app/x"]).unwrap();
        as_app(&["put", "/app/x", "1"]).unwrap_err();
        as_app(&["put", "/zz", "1"]).unwrap();

        // More access to a prefix that has the same key as another permission.
        options["roles"][0] = role("readwrite");
        let done = converge(&cluster, &options);
        assert!(actions(&done).contains(&"grant readwrite on /app/* to role app"), "{:?}", actions(&done));
        as_app(&["put", "/app/x", "1"]).unwrap();

        // Without purging, permissions that are no longer listed are kept.
        options["roles"][0]["permissions"].as_array_mut().unwrap().pop();
        options["users"][1]["roles"] = json!(["root"]);
        assert_eq!(ok(&cluster, &options)["changed"], false);
        options["purge_permissions"] = true.into();
        options["purge_grants"] = true.into();
        let done = converge(&cluster, &options);
        assert_eq!(actions(&done), ["revoke role all from user ops", "revoke all keys from /z on from role app"]);
        as_app(&["put", "/zz", "1"]).unwrap_err();

        options["users"] = json!([{ "name": "app", "state": "absent" }]);
        options["roles"] = json!([{ "name": "app", "state": "absent" }]);
        assert_eq!(actions(&converge(&cluster, &options)), ["delete user app", "delete role app"]);
        let options = json!({ "root_password": "S3cret!", "purge_users": true, "purge_roles": true });
        assert_eq!(actions(&converge(&cluster, &options)), ["delete user ops", "delete role all"]);
    }
}

#[test]
fn roles_in_results_are_valid_options() {
    let cluster = single(Version::Debian);
    let options = json!({
        "root_password": "S3cret!",
        "roles": [{ "name": "app", "permissions": [
            { "permission": "read", "key": "/a/", "prefix": true }, { "permission": "write", "key": "", "prefix": true },
            { "permission": "write", "key": "/k" }, { "permission": "read", "key": "/k", "range_end": "\u{0}" },
        ]}],
    });
    let done = converge(&cluster, &options);
    let roles: Vec<_> =
        done["auth"]["roles"].as_array().unwrap().iter().filter(|role| role["name"] != "root").collect();
    let same_roles = json!({ "root_password": "S3cret!", "roles": roles, "purge_permissions": true });
    assert_eq!(ok(&cluster, &same_roles)["changed"], false);
}

#[test]
fn a_password_is_set_only_if_the_user_cannot_log_in_with_it_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = single(version);
        let options =
            |password: &str| json!({ "root_password": "S3cret!", "users": [{ "name": "app", "password": password }] });
        converge(&cluster, &options("first"));
        let done = converge(&cluster, &options("second"));
        assert_eq!(actions(&done), ["set the password of app"]);
        assert!(can_log_in(&cluster, "app", "second") && !can_log_in(&cluster, "app", "first"));
        let unnamed = json!({ "root_password": "S3cret!", "users": [{ "name": "app" }] });
        assert_eq!(ok(&cluster, &unnamed)["changed"], false);
    }
}

#[test]
fn users_switch_between_password_and_certificate_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = single(version);
        let options = |user| json!({ "root_password": "S3cret!", "users": [user] });
        let by_certificate = json!({ "name": "app", "no_password": true, "roles": ["root"] });
        converge(&cluster, &options(by_certificate.clone()));
        assert!(!can_log_in(&cluster, "app", "xyzzy"));
        let with_password = json!({ "name": "app", "password": "xyzzy", "roles": ["root"] });
        assert_eq!(actions(&converge(&cluster, &options(with_password))), ["recreate user app"], "{version:?}");
        assert!(can_log_in(&cluster, "app", "xyzzy"));
        assert_eq!(actions(&converge(&cluster, &options(by_certificate))), ["recreate user app"], "{version:?}");
    }
}

#[test]
fn enabling_authentication_sets_the_passwords_of_existing_users() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = single(version);
        for arguments in [
            &["user", "add", "app:other"] as &[&str],
            &["user", "add", "cert", "--no-password"],
            &["user", "add", "root", "--no-password"],
            &["role", "add", "extra"],
            &["user", "grant-role", "cert", "extra"],
            &["user", "grant-role", "root", "extra"],
        ] {
            cluster.etcdctl(arguments);
        }
        let options = json!({
            "enabled": false,
            "root_password": "S3cret!",
            "users": [{ "name": "app", "password": "wanted" }, { "name": "cert", "password": "wanted" }],
        });
        let done = ok(&cluster, &options);
        assert_eq!(done["changed"], false);
        assert!(done["warnings"][0].as_str().unwrap().ends_with("were not changed: app, cert"), "{done}");
        let mut options = options;
        options["enabled"] = true.into();
        let done = converge(&cluster, &options);
        assert!(actions(&done).contains(&"recreate user root"));
        assert_eq!(done["auth"]["users"][1], json!({ "name": "cert", "roles": ["extra"] }));
        assert_eq!(done["auth"]["users"][2], json!({ "name": "root", "roles": ["extra", "root"] }));
        for user in ["app", "cert"] {
            assert!(can_log_in(&cluster, user, "wanted"), "{version:?} {user}");
        }
        assert!(can_log_in(&cluster, "root", "S3cret!"));
    }
}

#[test]
fn another_administrator_can_reset_the_password_of_root() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::auth("S3cret!"));
        cluster.etcdctl(&["user", "add", "admin:adm1n"]);
        cluster.etcdctl(&["user", "grant-role", "admin", "root"]);
        let admin = json!({ "login_user": "admin", "login_password": "adm1n", "purge_users": true });
        assert_eq!(ok(&cluster, &admin)["changed"], false);
        let mut rescue = admin;
        rescue["root_password"] = "found again".into();
        assert_eq!(actions(&converge(&cluster, &rescue)), ["set the password of root"]);
        assert!(can_log_in(&cluster, "root", "found again"));
    }
}

#[test]
fn a_root_without_a_password_stays_as_it_is() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, etcd_testbed::Options::tls());
        let root = cluster.enable_auth_by_certificate();
        let mut options = json!({ "root_password": "S3cret!", "users": [{ "name": "app", "password": "xyzzy" }] });
        let failure = super::call(&cluster, &options).unwrap_err();
        assert!(failure.msg.contains("only by certificate: set etcd_client_cert_file"), "{failure}");
        (options["client_cert"], options["client_key"]) = (json!(root.cert), json!(root.key));
        assert_eq!(actions(&super::ok(&cluster, &options)), ["add user app"], "{version:?}");
        assert_eq!(super::ok(&cluster, &options)["changed"], false, "{version:?}");
    }
}

#[test]
fn if_enabled_changes_a_password_and_enables_nothing() {
    let cluster = single(Version::Debian);
    let options = json!({ "root_password": "Sec0nd!", "previous_passwords": ["F1rst!"], "if_enabled": true });
    assert_eq!(ok(&cluster, &options)["changed"], false);
    assert!(cluster.etcdctl_as(None, &["get", "key"]).is_ok());
    ok(&cluster, &json!({ "root_password": "F1rst!" }));
    assert_eq!(ok(&cluster, &options)["changed"], true);
    assert!(can_log_in(&cluster, "root", "Sec0nd!") && !can_log_in(&cluster, "root", "F1rst!"));
}
