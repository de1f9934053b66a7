//! The checks of `etcd_consumers`, and where the applications get their files.

#![expect(clippy::unwrap_used, reason = "test helpers")]

use ansible_protocol::Module;
use etcd_facts::Context;
use etcd_modules::EtcdInventory;
use serde_json::{Value, json};
use test_case::test_case;

/// The inventory of clusters a and b with these applications.
fn read(a: &Value, b: &Value) -> Result<Value, String> {
    read_with(a, b, &json!({}))
}

fn read_with(a: &Value, b: &Value, more: &Value) -> Result<Value, String> {
    let host = |cluster: &str| json!({ "etcd_seq": 1, "etcd_cluster": cluster });
    let hidden = |list: &Value| {
        let text: String = list.to_string().bytes().map(|byte| format!("{byte:02x}")).collect();
        json!({ "etcd_consumers": text })
    };
    let options = json!({
        "groups": { "a": ["10.0.0.1"], "b": ["10.0.0.2"], "apps": ["x", "y"] },
        "hosts": { "10.0.0.1": host("a"), "10.0.0.2": host("b") }, "play_hosts": ["10.0.0.1", "10.0.0.2"],
        "secrets": { "10.0.0.1": hidden(a), "10.0.0.2": hidden(b) },
    });
    let mut options = options.as_object().unwrap().clone();
    options.extend(more.as_object().unwrap().clone());
    let (params, _) = EtcdInventory::SPEC.parameters(options);
    let outcome = EtcdInventory::run(params.unwrap(), &Context::default()).map_err(|failure| failure.msg)?;
    Ok(outcome.values["consumers"].clone())
}

fn app(name: &str, hosts: &Value, more: &Value) -> Value {
    let mut app = json!({ "name": name, "hosts": hosts, "user": { "password": "S3cret!x" } });
    app.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    app
}

#[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["y"]), &json!({ "certificate": { "directory": "/etc/p", "owner": "p" } }), None; "other hosts")]
#[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["x"]), &json!({ "certificate": { "directory": "/etc/p" } }), None; "the same owner")]
#[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["x"]), &json!({ "certificate": { "directory": "/etc/p", "owner": "p" } }), Some("has a different certificate"); "another owner")]
#[test_case(&json!({ "certificate": { "directory": "/etc/p" } }), &json!(["apps"]), &json!({ "certificate": { "directory": "/etc/p" }, "state": "absent" }), Some("the one that is absent"); "an absent one")]
fn consumers_share_a_certificate_only_if_it_is_the_same(
    one: &Value,
    hosts: &Value,
    other: &Value,
    problem: Option<&str>,
) {
    let found = read(&json!([app("one", &json!(["x"]), one), app("other", hosts, other)]), &json!([]));
    assert_eq!(
        found.as_ref().err().map(|msg| problem.is_some_and(|part| msg.contains(part))),
        problem.map(|_| true),
        "{found:?}"
    );
}

#[test]
fn the_hosts_stay_when_other_members_are_removed() {
    let list = json!([app("one", &json!(["x"]), &json!({}))]);
    let found = read_with(&list, &json!([]), &json!({ "removes": true, "removed_members": "old" })).unwrap();
    assert_eq!(found["a"]["endpoints"], json!(["https://10.0.0.1:2379"]));
}

#[test]
fn the_endpoints_stay_when_all_members_have_etcd_learner() {
    let more = json!({ "hosts": {
        "10.0.0.1": { "etcd_seq": 1, "etcd_cluster": "a", "etcd_learner": true },
        "10.0.0.2": { "etcd_seq": 1, "etcd_cluster": "b" },
    }});
    let found = read_with(&json!([app("one", &json!(["x"]), &json!({}))]), &json!([]), &more).unwrap();
    assert_eq!(found["a"]["endpoints"], json!(["https://10.0.0.1:2379"]));
}

#[test]
fn kubernetes_gets_no_password() {
    let list = json!([app("one", &json!(["x"]), &json!({ "preset": "kube_apiserver" }))]);
    assert!(read(&list, &json!([])).unwrap_err().contains("kube-apiserver cannot send a password"));
}

#[test]
fn patroni_needs_the_gateway_on_the_client_port() {
    let extra = json!({ "listen-client-http-urls": "https://10.0.0.1:2378" });
    let more = json!({ "hosts": {
        "10.0.0.1": { "etcd_seq": 1, "etcd_cluster": "a", "etcd_config_extra": extra },
        "10.0.0.2": { "etcd_seq": 1, "etcd_cluster": "b" },
    }});
    let list = json!([app("one", &json!(["x"]), &json!({ "preset": "patroni" }))]);
    assert!(read_with(&list, &json!([]), &more).unwrap_err().contains("Patroni needs etcd's HTTP gateway"));
    assert!(read_with(&json!([]), &list, &more).is_ok());
}

#[test]
fn one_file_belongs_to_one_cluster() {
    let file = json!({ "endpoints": { "path": "/etc/p.env" } });
    let list = json!([app("one", &json!(["apps"]), &file)]);
    let msg = read(&list, &list).unwrap_err();
    assert!(msg.contains("/etc/p.env on x belongs to one of cluster a already"), "{msg}");
    assert!(read(&list, &json!([app("two", &json!(["z"]), &file)])).is_ok());
}

#[test]
fn without_hosts_the_files_are_on_the_controller() {
    let files = json!({ "certificate": { "directory": "/srv/p" } });
    let gone = json!({ "certificate": { "directory": "/srv/q" }, "state": "absent" });
    let found = read(&json!([app("one", &json!([]), &files), app("two", &json!([]), &gone)]), &json!([])).unwrap();
    assert_eq!(found["a"]["hosts"], json!([]));
    let certified: Vec<&Value> =
        found["a"]["controller"].as_array().unwrap().iter().map(|place| &place["certified"]).collect();
    assert_eq!(certified, [true, false]);
}
