//! Whole results of `etcd_info` and `etcd_snapshot` from the few fields that a test is about.

use serde_json::{Map, Value, json};
use std::cell::RefCell;
use std::collections::HashMap;

thread_local! {
    /// The results of `unsaid`, cached because property tests need them thousands of times.
    static UNSAID: RefCell<HashMap<String, Map<String, Value>>> = RefCell::default();
}

/// Facts of a host where nothing is wrong and nothing runs, with what a test says of it.
pub(crate) fn whole(host: &str, mut facts: Value) -> Value {
    complete("", &mut facts);
    if let Some(all) = facts.as_object_mut() {
        all.entry("host").or_insert_with(|| clean(host));
    }
    facts
}

/// What `etcd_snapshot` returned as `restored`, with what a test says of it.
pub(crate) fn restored(mut result: Value) -> Value {
    complete("restored", &mut result["restored"]);
    result
}

/// Adds what is not said of the object at this path, and of all that is in it.
fn complete(path: &str, value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| complete(path, item)),
        Value::Object(object) => {
            UNSAID.with_borrow_mut(|all| {
                let rest =
                    all.entry(path.to_owned()).or_insert_with(|| unsaid(path).as_object().cloned().unwrap_or_default());
                for (name, value) in rest {
                    if !object.contains_key(name) {
                        object.insert(name.clone(), value.clone());
                    }
                }
            });
            for (name, value) in object.iter_mut().filter(|(_, value)| value.is_object() || value.is_array()) {
                complete(format!("{path}.{name}").trim_start_matches('.'), value);
            }
        }
        _ => {}
    }
}

fn unsaid(path: &str) -> Value {
    match path {
        "" => {
            json!({ "version": null, "advisories": [], "security_floor": null, "binary": null, "unit_etcd": null, "architecture": "amd64", "unit": {}, "data": {}, "pending": [], "client_urls": [], "serving": false,
                      "learner": false, "upgrading": false, "certificate": null, "certificate_request": null, "configuration_changes": null, "changes_peer_certificate": false, "authentication_changes": null, "authentication_effects": { "enables": false, "sets_password": false }, "logins": null, "perf": null, "restore": null, "note": null,
                      "configured": null, "cluster": null, "cluster_error": null, "connection_error": null, "lacks_etcdutl": false, "answering": [], "space": null, "timers": null, "job_differences": [], "schedules": {}, "clock": 1_767_323_045, "backups": {} })
        }
        "host.configured.known" | "host.processes.known.settings.known" => {
            json!({ "peer_name": null, "enables_v2": false, "openings": null })
        }
        "host" => {
            json!({ "installer": null, "taken_over": false, "paths": { "foreign": [], "closed": [], "exposed": [] }, "firewall": null, "untrusted": null })
        }
        "unit" => {
            json!({ "name": "etcd.service", "load_state": "", "active_state": "", "sub_state": "", "unit_file_state": "",
                          "fragment_path": "", "need_daemon_reload": false, "main_pid": 0, "result": "", "error": null })
        }
        "data" => {
            json!({ "state": "absent", "member_id": null, "cluster_id": null, "had_leader": false, "reason": null, "log": null,
                          "left_wal": false, "alone": false, "unmounted": null })
        }
        "data.log" => json!({ "term": 0, "index": 0, "commit": null, "applied": null }),
        "certificate" => {
            json!({ "subject": "", "subject_alt_names": [], "not_before": "", "not_after": "", "remaining_days": 0,
                                 "issuer": "", "serial": "", "fingerprint_sha256": "", "valid": false, "issued_by": null })
        }
        "note" => {
            json!({ "cluster_id": "", "member_id": "", "data_dir": "", "wal_dir": "", "data_mount": "/", "wal_mount": "/",
                          "current": false, "contradiction": null })
        }
        "configured" => json!({ "initial_cluster_state": null, "initial_cluster_token": null }),
        "cluster" => json!({ "id": "", "leader": null, "auth": null, "endpoint": "", "members": [], "alarms": [],
                             "local_member": null, "hashes": null, "contents": null, "usage": null, "v2_keys": false }),
        "cluster.members" => {
            json!({ "id": "", "name": "", "peer_urls": [], "client_urls": [], "is_learner": false, "started": false,
                                     "healthy": false, "corrupt": false, "error": null, "status": null })
        }
        "cluster.members.status" => {
            json!({ "version": "3.6.14", "db_size": 0, "db_size_in_use": 0, "raft_term": 0, "raft_index": 0,
                                            "raft_applied_index": 0, "errors": [], "downgrade_to": null })
        }
        "cluster.hashes" => json!({ "revisions": {} }),
        "cluster.usage" => json!({ "keys": 0, "revision": 0, "watchers": 0, "writes": 0 }),
        "cluster.usage.leases" => json!({ "sample": [] }),
        "backups" => {
            json!({ "taken_at": null, "error": null, "drilled_at": null, "drill_error": null, "destinations": [], "drilled_copies": {} })
        }
        "cluster_error" => json!({ "kind": "unreachable", "reason": "refused" }),
        "restored" => {
            json!({ "data_dir": "/data/etcd", "wal_dir": null, "member_id": "", "cluster_id": "", "bumped_by": null,
                              "marked_compacted": null, "duration_seconds": null })
        }
        _ => Value::Null,
    }
}

/// A host by itself, with the address that it is called by.
pub(crate) fn clean(host: &str) -> Value {
    let addresses: Vec<&str> = std::iter::once("127.0.0.1").chain(host.contains('.').then_some(host)).collect();
    let mut facts = json!({
        "uid": 0,
        "machine": { "id": { "known": host }, "boot": { "known": "boot" }, "network": { "known": "net" } },
        "addresses": { "known": addresses },
        "processes": { "known": [] },
        "drop_ins": { "known": [] },
        "configured": { "known": null },
        "members": null,
        "owners": { "known": { "count": 0, "sample": [] } },
        "data_mount": { "known": "/" },
        "wal_mount": null,
    });
    complete("host", &mut facts);
    facts
}
