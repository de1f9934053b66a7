//! A cluster of three hosts, the facts of each, and the request.

use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_local::datadir::{founding_cluster_id, founding_member_id};
use serde_json::{Map, Value, json};

pub(crate) const HOSTS: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
pub(crate) const NOW: &str = "20260102T030405Z";

pub(crate) fn run(arguments: &Value) -> Result<Outcome, Failure> {
    crate::run(arguments.clone())
}

pub(crate) fn member_id(index: usize, token: &str) -> String {
    format!("{:x}", founding_member_id(&[format!("https://{}:2380", HOSTS[index])], token))
}

pub(crate) fn cluster_id(token: &str) -> String {
    let id = |host: &&str| founding_member_id(&[format!("https://{host}:2380")], token);
    format!("{:x}", founding_cluster_id(&HOSTS.iter().map(id).collect::<Vec<_>>()))
}

/// Three hosts, and their facts.
#[derive(Clone, Debug)]
pub(crate) struct Scene {
    pub(crate) variables: Value,
    pub(crate) seen: Vec<Value>,
    pub(crate) request: Value,
}

pub(crate) fn snapshot(sha256: &str) -> Value {
    json!({ "path": "/backups/it.db", "sha256": sha256, "size": 20512, "revision": 6, "total_keys": 3, "auth": true,
            "users": ["root"], "roles": ["root"], "cluster_version": "3.6.0", "alarms": [], "sealed": true,
            "members": [{ "id": member_id(0, "etcd"), "name": "etcd-1", "peer_urls": ["https://10.0.0.1:2380"] }] })
}

impl Scene {
    /// A cluster that serves, and a snapshot of it.
    pub(crate) fn new() -> Self {
        let members: Vec<Value> = (0..3)
            .map(|index| {
                json!({ "id": member_id(index, "etcd"), "name": format!("etcd-{}", index + 1), "healthy": true,
                        "peer_urls": [format!("https://{}:2380", HOSTS[index])], "started": true })
            })
            .collect();
        let usage = json!({ "leases": { "count": 0 }, "clients": [], "complete": true, "revision": 9 });
        let live = json!({ "id": cluster_id("etcd"), "leader": member_id(0, "etcd"), "members": members, "usage": usage, "auth": "on" });
        let seen = (0..3).map(|index| {
            json!({ "version": "3.6.14", "serving": true, "restore": null, "configured": {}, "cluster": live, "cluster_error": null,
                    "unit": { "active_state": "active", "unit_file_state": "enabled" },
                    "data": { "state": "member", "member_id": member_id(index, "etcd"), "cluster_id": cluster_id("etcd"), "had_leader": true } })
        });
        Self {
            variables: json!({}),
            seen: seen.collect(),
            request: json!({ "hosts": HOSTS, "time": NOW, "bump": 1000, "snapshot": snapshot("0123456789abcdef") }),
        }
    }

    pub(crate) fn set(mut self, name: &str, value: Value) -> Self {
        self.variables[name] = value;
        self
    }

    pub(crate) fn ask(mut self, name: &str, value: Value) -> Self {
        self.request[name] = value;
        self
    }

    /// Changes the facts of a host.
    pub(crate) fn on(mut self, index: usize, change: impl Fn(&mut Value)) -> Self {
        change(&mut self.seen[index]);
        self
    }

    /// The state of a host after a restore came this far: recorded, stopped, replaced, started.
    pub(crate) fn noted(self, index: usize, notes: &Value, phase: &str, data: &str) -> Self {
        let mut note = notes[HOSTS[index]].clone();
        note["phase"] = json!(phase);
        let token = note["token"].as_str().unwrap().to_owned();
        self.on(index, |seen| {
            seen["restore"] = note.clone();
            match data {
                "new" => {
                    seen["data"]["member_id"] = json!(member_id(index, &token));
                    seen["data"]["cluster_id"] = json!(cluster_id(&token));
                }
                "none" => seen["data"] = json!({ "state": "absent" }),
                _ => {}
            }
            if phase != "starting" {
                seen["unit"]["active_state"] = json!("inactive");
                seen["cluster"] = Value::Null;
                seen["cluster_error"] = json!({ "kind": "unreachable", "reason": "refused" });
            }
        })
    }

    pub(crate) fn clusters(&self) -> Value {
        let hosts: Map<String, Value> = HOSTS
            .iter()
            .enumerate()
            .map(|(index, host)| {
                let mut variables = self.variables.clone();
                variables["etcd_seq"] = json!(index + 1);
                ((*host).to_owned(), variables)
            })
            .collect();
        let named = run(&json!({ "groups": { "etcd": HOSTS }, "hosts": hosts, "play_hosts": HOSTS })).unwrap();
        named.values["clusters"].clone()
    }

    pub(crate) fn observed(&self) -> Value {
        let seen = HOSTS.iter().zip(&self.seen).filter(|(_, seen)| !seen.is_null());
        seen.map(|(host, seen)| ((*host).to_owned(), seen.clone())).collect::<Map<_, _>>().into()
    }

    /// The arguments as the role passes them.
    pub(crate) fn arguments(&self) -> Value {
        let request = &self.request;
        let verified = match (&request["snapshot"], &request["unverified"]) {
            (Value::Null, Value::Null) => json!({ "skipped": true }),
            (Value::Null, failed) => {
                let trouble = failed["trouble"].as_str().unwrap_or_default();
                json!({ "failed": true, "msg": failed["msg"], "error": { "kind": failed["kind"] }, "trouble": trouble })
            }
            (snapshot, _) => json!({ "snapshot": snapshot }),
        };
        let file =
            json!({ "host": request["unverified"]["host"].as_str().unwrap_or_default(), "path": "/backups/it.db" });
        json!({ "state": "restore", "clusters": self.clusters(), "observed": self.observed(), "hosts": request["hosts"],
                "time": request["time"], "bump": request["bump"], "rollback": request["rollback"] == true,
                "recovers": request["recovers"] == true, "snapshot": request["snapshot"]["path"], "verified": verified,
                "history": request["history"], "file": file, "fetch_dir": "/home/me/.ansible/tmp" })
    }

    pub(crate) fn plan(&self) -> Result<Value, Failure> {
        Ok(run(&self.arguments())?.values["restore"].clone())
    }

    #[track_caller]
    pub(crate) fn refused(&self, codes: &[Code], parts: &[&str]) {
        crate::refused(self.plan(), codes, parts);
    }
}

/// What a host predicts for its restore.
pub(crate) fn predicted(revision: Option<i64>) -> Value {
    json!({ "restored": { "revision": revision, "aside": "/data/etcd.1.T", "wal_aside": null, "tool": "/usr/bin/etcdutl",
                          "tool_version": "3.6.14" } })
}

/// The plan after the hosts have predicted their revisions, or why it is refused.
pub(crate) fn agreed(plan: &Value, revisions: [Option<i64>; 3]) -> Result<Value, String> {
    let replies = HOSTS.iter().zip(revisions).map(|(host, revision)| ((*host).to_owned(), predicted(revision)));
    let replies: Map<String, Value> = replies.collect();
    let ready = run(&json!({ "state": "restore_ready", "restore": plan, "predicted": replies })).unwrap();
    let plan = ready.values["restore"].clone();
    let refused = plan["refused"].as_str().unwrap().to_owned();
    if refused.is_empty() { Ok(plan) } else { Err(refused) }
}
