//! Passwords reach etcd, and no result.

use crate::support::{STARS, call, shows_none_of, talkative};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::json;

#[test]
fn passwords_are_set_and_not_shown() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let options = talkative(json!({
        "endpoints": cluster.endpoints(), "root_password": "hunter2", "previous_passwords": "xyzzy42",
        "users": [{ "name": "app", "password": "plugh77", "roles": ["app"] }], "roles": [{ "name": "app" }],
    }));
    let value = call("etcd_auth", &options);
    assert_eq!((&value["changed"], &value["auth"]["enabled"]), (&json!(true), &json!(true)), "{value}");
    shows_none_of(&value, &["hunter2", "xyzzy42", "plugh77"]);
    let arguments = &value["invocation"]["module_args"];
    assert_eq!((&arguments["root_password"], &arguments["users"][0]["password"]), (&json!(STARS), &json!(STARS)));
    assert_eq!(arguments["users"][0]["name"], "app");
    cluster.etcdctl_as(Some("root:hunter2"), &["user", "get", "app"]).unwrap();
}
