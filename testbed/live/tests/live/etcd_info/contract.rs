//! What the module returns is what `etcd_plan` reads: [`Facts`], of which no field may be missing.

use super::{facts, options};
use etcd_facts::Facts;
use etcd_host::own;
use etcd_testbed::{Cluster, Options, Version};
use serde::Deserialize;
use serde_json::{Value, json};

/// Objects whose fields have no fixed names: the note of a restore, and numbers by the member's id.
const OPEN: [&str; 3] = ["/restore", "/cluster/hashes/members", "/cluster/hashes/revisions"];

/// The path and the name of each field, at any depth.
fn fields(value: &Value, path: &str) -> Vec<(String, String)> {
    let below = |name: &str, value: &Value| fields(value, &format!("{path}/{name}"));
    match value {
        _ if OPEN.contains(&path) => Vec::new(),
        Value::Object(object) => {
            let own = object.keys().map(|name| (path.to_owned(), name.clone()));
            own.chain(object.iter().flat_map(|(name, value)| below(name, value))).collect()
        }
        Value::Array(items) => {
            items.iter().enumerate().flat_map(|(index, value)| below(&index.to_string(), value)).collect()
        }
        _ => Vec::new(),
    }
}

/// All that was returned is read, and nothing of it can be renamed or left out without a refusal.
#[track_caller]
fn is_read_whole(facts: &Value) {
    let read = Facts::deserialize(facts).unwrap_or_else(|error| panic!("{error}: {facts:#}"));
    assert_eq!(json!(read), *facts);
    for (path, name) in fields(facts, "") {
        for renamed in [None, Some(format!("{name}_renamed"))] {
            let mut other = facts.clone();
            let object = other.pointer_mut(&path).and_then(Value::as_object_mut).unwrap();
            let value = object.remove(&name).unwrap();
            object.extend(renamed.map(|renamed| (renamed, value)));
            assert!(Facts::deserialize(&other).is_err(), "nobody misses {path}/{name}");
        }
    }
}

#[test]
fn a_member_is_told_and_read_whole() {
    let cluster = Cluster::start(Version::Debian, 2, Options::tls());
    let member = cluster.member(0);
    own::write(&member.config_file(), &member.data_dir(), None).unwrap();
    let restore = cluster.directory().join("restore.json");
    std::fs::write(&restore, json!({ "phase": "restored" }).to_string()).unwrap();
    let time = "2026-01-01T03:04:05Z";
    let last = json!({ "cluster": "etcd", "cluster_id": "a", "member": "etcd-1", "begun_at": time, "taken_at": time, "finished_at": time,
        "path": "/a.db", "size": 0, "sha256": "", "revision": 1, "verified": true, "copies": [], "warnings": [] });
    let run = json!({ "cluster": "etcd", "member": "etcd-1", "last_attempt": "2026-01-02T03:04:05Z", "last_run_success": false,
                      "message": null, "error": "no room", "damaged": false, "last": last });
    std::fs::write(cluster.directory().join("status.json"), run.to_string()).unwrap();
    let mut all = options(&cluster, 0);
    let file = cluster.directory().join("etcd.pass");
    let more = json!({ "config_file": member.config_file(), "restore_file": restore, "backup_status_dir": cluster.directory(), "certificate": {},
                       "configuration": { "files": [{ "path": file, "content": "s3cret" }] },
                       "authentication": { "root_password": "S3cret!" }, "perf": {},
                       "hash": true, "contents_at": 1, "usage": true, "log": true, "timers": true, "logins": true });
    all.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let found = facts(&all);
    let unknown: Vec<&String> =
        found.as_object().unwrap().iter().filter(|(_, value)| value.is_null()).map(|(name, _)| name).collect();
    // The member has no unit.
    assert_eq!(unknown, ["unit_etcd", "connection_error", "cluster_error"], "{found:#}");
    for name in ["local_member", "hashes", "contents", "usage"] {
        assert!(found["cluster"][name].is_object(), "{name}: {found:#}");
    }
    assert_eq!(found["configuration_changes"], json!([file]));
    assert_eq!(found["authentication_changes"][0], "add role root", "{found:#}");
    assert_eq!((&found["backups"]["taken_at"], &found["backups"]["error"]), (&run["last"]["taken_at"], &run["error"]));
    is_read_whole(&found);
}

#[test]
fn a_host_without_etcd_is_told_and_read_whole() {
    let scratch = tempfile::tempdir().unwrap();
    let absent = scratch.path().join("absent");
    let mut options = json!({ "unit": "quorum-etcd-testbed", "endpoints": "https://127.0.0.1:1" });
    for name in ["ca_cert", "ca_file", "cert_file", "data_dir", "config_file", "runtime_dir", "binary", "restore_file"]
    {
        options[name] = json!(absent.join(name));
    }
    let found = facts(&options);
    assert!(found["cluster_error"].is_object() && found["cluster"].is_null(), "{found:#}");
    is_read_whole(&found);
    // What cannot be read is told with the reason alone.
    let torn = scratch.path().join("etcd.conf");
    for file in [own::path(&torn), torn.clone(), scratch.path().join("server.crt")] {
        std::fs::write(file, "name: [").unwrap();
    }
    (options["config_file"], options["cert_file"]) = (json!(torn), json!(scratch.path().join("server.crt")));
    let found = facts(&options);
    for name in ["certificate", "note", "configured"] {
        assert!(found[name]["error"].is_string() && found[name].as_object().unwrap().len() == 1, "{name}: {found:#}");
    }
    is_read_whole(&found);
}
