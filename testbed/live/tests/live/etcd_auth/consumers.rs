//! The users of applications, when their passwords change.

use super::{actions, can_log_in, converge, ok, single};
use etcd_errors::Failure;
use etcd_modules::EtcdConsumer;
use etcd_testbed::{Cluster, Version};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::PathBuf;

fn consumer(password: &str, state: &str) -> Value {
    json!({ "name": "app", "hosts": ["a"], "state": state, "user": { "password": password, "readwrite": ["/app/"] } })
}

fn users(done: &Value) -> Vec<&str> {
    let users = done["auth"]["users"].as_array().unwrap().iter().map(|user| user["name"].as_str().unwrap());
    users.filter(|name| *name != "root").collect()
}

/// Hosts get a new password one after the other, and some are down meanwhile.
#[test]
fn an_old_password_works_until_its_user_is_retired() {
    let cluster = single(Version::Debian);
    // Another user with a similar name.
    let other = json!([{ "name": "app-extra", "password": "0ther!" }]);
    let first = converge(
        &cluster,
        &json!({ "root_password": "S3cret!", "consumers": [consumer("F1rst!", "present")], "users": other }),
    );
    let [old, "app-extra"] = users(&first)[..] else { panic!("{first}") };
    assert!(can_log_in(&cluster, old, "F1rst!"));
    let options = |consumer: Value| json!({ "root_password": "S3cret!", "login_user": "root", "login_password": "S3cret!", "consumers": [consumer] });
    let second = ok(&cluster, &options(consumer("Sec0nd!", "present")));
    let new = *users(&second).iter().find(|user| ![old, "app-extra"].contains(user)).unwrap();
    assert!(can_log_in(&cluster, old, "F1rst!") && can_log_in(&cluster, new, "Sec0nd!"));
    let mut retire = options(consumer("Sec0nd!", "present"));
    retire["retire"] = true.into();
    assert_eq!(actions(&ok(&cluster, &retire)), [format!("delete user {old}")]);
    assert!(can_log_in(&cluster, new, "Sec0nd!") && !can_log_in(&cluster, old, "F1rst!"));
    assert_eq!(ok(&cluster, &retire)["changed"], false);
    let mut nobody = options(consumer("Sec0nd!", "present"));
    nobody["consumers"] = json!([]);
    let forgotten = ok(&cluster, &nobody);
    assert_eq!(forgotten["changed"], false);
    assert!(forgotten["warnings"].to_string().contains(&format!("{new} belong to applications")), "{forgotten}");
    assert!(!forgotten["warnings"].to_string().contains("app-extra"), "{forgotten}");
    let mut absent = options(consumer("Sec0nd!", "absent"));
    assert_eq!(ok(&cluster, &absent)["changed"], false, "its files are deleted first");
    absent["retire"] = true.into();
    let gone = ok(&cluster, &absent);
    assert_eq!(users(&gone), ["app-extra"]);
    assert!(!gone["auth"]["roles"].to_string().contains("app"), "{gone}");
}

/// The options of role etcd, with further ones.
fn inventory(consumers: &[Value], more: &Value) -> Value {
    let mut options = json!({
        "root_password": "S3cret!", "login_user": "root", "login_password": "S3cret!",
        "exact": true, "numbered_users": true, "consumers": consumers,
    });
    options.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    options
}

#[test]
fn new_names_do_not_depend_on_the_password_and_existing_ones_stay() {
    let cluster = single(Version::Debian);
    let record = json!({ "record": cluster.directory().join("users.json") });
    let run = |password: &str, more: &Value| ok(&cluster, &inventory(&[consumer(password, "present")], more));
    let retire = json!({ "retire": true });
    let first = run("F1rst!", &json!({ "numbered_users": false }));
    let [old] = users(&first)[..] else { panic!("{first}") };
    let kept = run("F1rst!", &record);
    assert_eq!((&kept["changed"], &kept["auth"]["consumers"]["app"]), (&json!(false), &json!(old)));
    assert_eq!(run("F1rst!", &retire)["changed"], false);
    // The second call finds the record, and the last one a user that has not been retired.
    for (password, name, changed) in [
        ("Sec0nd!", "app-00001", true),
        ("Sec0nd!", "app-00001", false),
        ("Th1rd!", "app-00002", true),
        ("Sec0nd!", "app-00001", false),
    ] {
        let done = run(password, &record);
        assert_eq!((&done["changed"], &done["auth"]["consumers"]["app"]), (&json!(changed), &json!(name)));
        assert!(can_log_in(&cluster, name, password) && can_log_in(&cluster, old, "F1rst!"));
    }
    assert_eq!(run("Unkn0wn!", &retire)["changed"], false, "no user has this password");
    assert_eq!(users(&run("Sec0nd!", &retire)), ["app-00001"]);
}

#[test]
fn what_the_inventory_no_longer_grants_is_revoked() {
    let cluster = single(Version::Debian);
    let app = |user: Value| json!({ "name": "app", "hosts": ["a"], "user": user });
    let read = |key: &str| json!({ "permission": "read", "key": key });
    let before = json!({
        "roles": [{ "name": "reports", "permissions": [read("a"), read("b")] }, { "name": "unnamed", "permissions": [read("c")] }],
        "users": [{ "name": "ann", "password": "An1!x", "roles": ["reports"] }, { "name": "app-2024", "password": "B0b!x", "roles": ["app", "unnamed"] }],
    });
    let wide = app(json!({ "password": "F1rst!", "readwrite": ["/a/", "/b/"], "roles": ["root"] }));
    converge(&cluster, &inventory(&[wide], &before));
    let after = json!({ "roles": [{ "name": "reports", "permissions": [read("a")] }], "users": [{ "name": "ann" }] });
    let narrow = app(json!({ "password": "Sec0nd!", "readwrite": ["/a/"] }));
    let done = converge(&cluster, &inventory(&[narrow], &after));
    let users_after = json!([
        { "name": "ann", "roles": [] }, { "name": "app-00001", "roles": ["app"] }, { "name": "app-00002", "roles": ["app"] },
        { "name": "app-2024", "roles": ["app", "unnamed"] }, { "name": "root", "roles": ["root"] },
    ]);
    assert_eq!(done["auth"]["users"], users_after);
    let roles = done["auth"]["roles"].as_array().unwrap().iter();
    let keys: Vec<&Value> =
        roles.flat_map(|role| role["permissions"].as_array().unwrap()).map(|one| &one["key"]).collect();
    assert_eq!(keys, ["/a/", "a", "", "c"]);
    let userless = ok(&cluster, &inventory(&[app(Value::Null)], &json!({})));
    assert_eq!(actions(&userless), ["delete user app-00001", "delete user app-00002"]);
}

#[test]
fn the_user_of_a_certificate_is_retired_once_there_is_a_password() {
    let cluster = single(Version::Debian);
    let kubernetes = json!({ "name": "app", "hosts": ["a"], "preset": "kube_apiserver", "user": {} });
    let first = converge(&cluster, &inventory(&[kubernetes], &json!({})));
    assert_eq!(first["auth"]["users"][0], json!({ "name": "app", "roles": ["app", "root"] }));
    assert_eq!(first["auth"]["roles"][0]["permissions"][0]["key"], "compact_rev_key");
    let with_password = [consumer("F1rst!", "present")];
    ok(&cluster, &inventory(&with_password, &json!({})));
    assert_eq!(users(&ok(&cluster, &inventory(&with_password, &json!({ "retire": true })))), ["app-00001"]);
}

/// The file of an application on this machine, and the cluster that has its user.
struct Application {
    cluster: Cluster,
    directory: tempfile::TempDir,
}

impl Application {
    fn new() -> Self {
        let (cluster, directory) = (single(Version::Debian), tempfile::tempdir().unwrap());
        let (pki, client) = (cluster.pki(), cluster.pki().client());
        for (file, name) in [
            (pki.ca_cert().to_owned(), "ca.crt"),
            (client.cert.clone(), "client.crt"),
            (client.key.clone(), "client.key"),
        ] {
            fs::copy(file, directory.path().join(name)).unwrap();
        }
        Self { cluster, directory }
    }

    fn file(&self) -> PathBuf {
        self.directory.path().join("etcd.json")
    }

    /// Runs `etcd_auth` with nothing but the application and these options.
    fn create_user(&self, password: &str, more: Value) {
        let mut options = json!({ "root_password": "S3cret!", "login_user": "root", "login_password": "S3cret!" });
        options["consumers"] = json!([consumer(password, "present")]);
        options.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        ok(&self.cluster, &options);
    }

    /// Runs `etcd_consumer` without `username`, and returns the name in the file.
    fn write_file(&self, password: &str, mut endpoints: Value) -> Result<String, Failure> {
        let mut consumer = consumer(password, "present");
        (endpoints["format"], endpoints["path"]) = ("json".into(), json!(self.file()));
        (consumer["hosts"], consumer["endpoints"]) = (json!([]), endpoints);
        consumer["certificate"] = json!({ "directory": self.directory.path() });
        let options =
            json!({ "consumer": consumer, "endpoints": self.cluster.endpoints(), "state_dir": self.directory.path() });
        crate::module::run::<EtcdConsumer>(options)?;

        let written: Value = serde_json::from_slice(&fs::read(self.file()).unwrap()).unwrap();
        Ok(written["username"].as_str().unwrap().to_owned())
    }
}

#[test]
fn without_options_names_have_numbers_and_files_get_the_name_that_works() {
    let application = Application::new();
    application.create_user("F1rst!", json!({ "numbered_users": false }));
    application.create_user("F1rst!", json!({}));
    let earlier = application.write_file("F1rst!", json!({})).unwrap();
    assert!(can_log_in(&application.cluster, &earlier, "F1rst!") && earlier.len() == "app-3f9a".len(), "{earlier}");

    for (password, name) in [("Sec0nd!", "app-00001"), ("Th1rd!", "app-00002")] {
        let failure = application.write_file(password, json!({})).unwrap_err();
        assert!(failure.msg.contains("create it with etcd_auth first"), "{failure}");
        application.create_user(password, json!({}));
        assert_eq!(application.write_file(password, json!({})).unwrap(), name);
        assert!(can_log_in(&application.cluster, name, password));
    }

    application.cluster.member(0).kill();
    assert_eq!(application.write_file("Th1rd!", json!({})).unwrap(), "app-00002");
}

#[test]
fn a_file_that_all_can_read_gets_a_password_only_on_request() {
    etcd_testbed::require_root();
    let application = Application::new();
    application.create_user("F1rst!", json!({}));
    let mode_after = |endpoints: Value| {
        fs::write(application.file(), "{\"own\": 1}").unwrap();
        fs::set_permissions(application.file(), fs::Permissions::from_mode(0o644)).unwrap();
        application.write_file("F1rst!", endpoints).map(|_| application.file().metadata().unwrap().mode() & 0o777)
    };

    let failure = mode_after(json!({})).unwrap_err();
    assert!(failure.msg.contains("every user can read") && failure.msg.contains("mode: '0640'"), "{failure}");
    assert_eq!(fs::read_to_string(application.file()).unwrap(), "{\"own\": 1}");

    assert_eq!(mode_after(json!({ "owner": "nobody", "group": "nogroup" })).unwrap(), 0o640);
    assert_eq!(mode_after(json!({ "mode": "0644" })).unwrap(), 0o644);
}
