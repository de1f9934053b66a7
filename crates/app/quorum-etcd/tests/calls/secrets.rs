//! Secrets are masked in every part of a result.

use super::support::{STARS, shows_none_of, talkative};
use super::{call, one_file, quorum_etcd, result};
use serde_json::{Value, json};
use test_case::test_case;

#[test]
fn a_sensitive_file_is_seen_nowhere_but_on_the_disk() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = talkative(one_file(&directory, "hunter2\n"));
    options["files"][0]["sensitive"] = json!("yes");
    let value = call("etcd_conf", &options);
    assert_eq!((&value["failed"], &value["changed"]), (&Value::Null, &json!(true)), "{value}");
    shows_none_of(&value, &["hunter2"]);
    assert_eq!(value["invocation"]["module_args"]["files"][0]["content"], STARS);
    let file = directory.path().join("file");
    assert_eq!(std::fs::read_to_string(&file).unwrap(), "hunter2\n");
    // Neither is the one it replaces.
    options["files"][0]["content"] = json!("xyzzy42\n");
    let value = call("etcd_conf", &options);
    assert_eq!(value["changed"], true);
    shows_none_of(&value, &["hunter2", "xyzzy42"]);
}

#[test]
fn a_secret_is_masked_in_messages_warnings_and_differences_of_other_things() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = talkative(one_file(&directory, "hunter2"));
    options["files"][0]["sensitive"] = json!(true);
    let mut open = one_file(&directory, "it repeats hunter2\n")["files"][0].clone();
    open["path"] = json!(directory.path().join("open"));
    options["files"].as_array_mut().unwrap().push(open);
    let value = call("etcd_conf", &options);
    assert_eq!(value["changed"], true, "{value}");
    assert!(value["diff"].to_string().contains(&format!("it repeats {STARS}")), "{value}");
    shows_none_of(&value, &["hunter2"]);

    options["_ansible_check_mode"] = json!(true);
    options["files"][1]["owner"] = json!("hunter2");
    let value = call("etcd_conf", &options);
    assert!(value["warnings"].to_string().contains(STARS), "{value}");
    shows_none_of(&value, &["hunter2"]);

    options["files"][1]["hunter2"] = json!("hunter2");
    let value = call("etcd_conf", &options);
    assert!(value["msg"].as_str().unwrap().contains(&format!("files[1].{STARS} is unknown")), "{value}");
    shows_none_of(&value, &["hunter2"]);
}

#[test_case(json!({ "root_password": "hunter2", "timeout": "hunter2" }); "wrong options")]
#[test_case(json!({ "root_password": "hunter2", "endpoints": "http://127.0.0.1:1/hunter2" }); "nobody answers")]
#[test_case(json!({ "root_password": "\\\"hunter2\"", "timeout": "\\\"hunter2\"" }); "quoted")]
#[test_case(json!({ "login_password": "hunter2", "login_user": "hunter2", "endpoints": "http://127.0.0.1:1/hunter2" }); "login")]
#[test_case(json!({ "previous_passwords": ["hunter2"], "endpoints": "hunter2" }); "no URL")]
#[test_case(json!({ "users": [{ "name": "hunter2", "password": "hunter2", "no_password": true }] }); "contradiction")]
#[test_case(json!({ "users": "hunter2", "root_password": "hunter2" }); "wrong type")]
#[test_case(json!({ "users": [{ "name": "a", "pasword": "x", "password": ["hunter2"] }], "login_password": "hunter2" }); "wrong type of a secret")]
fn passwords_are_masked_in_failures(options: Value) {
    let value = call("etcd_auth", &talkative(options));
    assert_eq!(value["failed"], true);
    shows_none_of(&value, &["hunter2"]);
}

#[test]
fn incomplete_keys_for_a_store_are_refused_and_masked() {
    let options = json!({ "state": "buckets_listed", "credentials": [{ "secret_access_key": "hunter2" }] });
    let value = call("etcd_storage", &talkative(options));
    assert_eq!(value["error"]["kind"], "invalid_option", "{value}");
    assert!(value["msg"].as_str().unwrap().contains("access_key_id"), "{value}");
    shows_none_of(&value, &["hunter2"]);
}

#[test]
fn a_password_from_the_environment_is_masked_too() {
    let mut command = quorum_etcd(["etcd_auth", "-"]);
    let options = talkative(json!({ "login_user": "root", "endpoints": "http://127.0.0.1:1/hunter2" }));
    command.env("ETCDCTL_PASSWORD", "hunter2").write_stdin(options.to_string());
    let value = result(&command.output().unwrap());
    assert_eq!(value["failed"], true);
    shows_none_of(&value, &["hunter2"]);
}

/// `etcd_info` gets the options of other modules, and does not know which of them are secrets.
#[test_case(json!({ "authentication": { "root_password": "hunter2" } }); "right")]
#[test_case(json!({ "authentication": [{ "root_password": "hunter2" }] }); "wrong type")]
#[test_case(json!({ "authentication": { "root_passwort": "hunter2" }, "configuration": { "files": "hunter2" } }); "wrong options")]
#[test_case(json!({ "configuration": { "files": [{ "path": "/nonexistent/file", "content": "hunter2" }] } }); "a file")]
fn options_of_other_modules_are_not_shown(mut options: Value) {
    options["endpoints"] = json!("http://127.0.0.1:1");
    let text = call("etcd_info", &talkative(options)).to_string();
    assert!(!text.contains("hunter2"), "{text}");
}

#[test]
fn a_password_that_is_also_a_word_of_the_result_hides_no_name() {
    let options = json!({ "endpoints": "http://127.0.0.1:1", "login_password": "etcd", "binary": "/x" });
    let value = call("etcd_info", &options);
    assert_eq!(value["etcd"]["data"]["state"], "absent", "{value}");
}

/// The result of `etcd_inventory` for one host with these secrets, in the inventory and in the play.
fn inventory(data: &str, secrets: &Value) -> Value {
    let host = "192.0.2.1";
    let options = json!({
        "groups": { "etcd": [host] }, "play_hosts": [host], "hosts": { host: { "etcd_seq": 1, "etcd_data": data } },
        "secrets": { host: secrets }, "play_secrets": { host: secrets },
    });
    call("etcd_inventory", &talkative(options))
}

#[test]
fn encoded_secrets_are_not_shown_and_change_no_path() {
    // "hunter2", "" and []
    let (password, empty, nobody) = ("2268756e7465723222", "2222", "5b5d");
    let secrets = json!({ "etcd_root_password": password, "etcd_root_password_previous": empty, "etcd_users": nobody });
    let data = format!("/data/{empty}/{nobody}");
    let value = inventory(&data, &secrets);
    assert!(value["clusters"].to_string().contains(&data), "{value}");
    assert!([password, "hunter2", STARS].iter().all(|text| !value.to_string().contains(text)), "{value}");
}

#[test_case(&json!("7654321"); "no dict")]
#[test_case(&json!({ "etcd_root_password": 7_654_321 }); "a number")]
#[test_case(&json!({ "etcd_root_password": "7654321" }); "plain text")]
fn secrets_that_are_not_encoded_are_not_quoted(secrets: &Value) {
    let value = inventory("/data/etcd", secrets);
    assert!(value["msg"].as_str().unwrap().contains("secrets.192.0.2.1"), "{value}");
    assert!(!value.to_string().contains("7654321"), "{value}");
}
