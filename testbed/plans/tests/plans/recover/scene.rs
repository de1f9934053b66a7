//! A cluster, and the facts that its hosts return, from a few properties of each.

use crate::{facts, run};
use etcd_errors::{Code, Failure};
use serde_json::{Map, Value, json};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Data {
    Whole,
    Gone,
    Unreadable,
}

/// How far a log goes: term, index, commit, and what the database has.
pub(crate) type Log = (u64, u64, Option<u64>, Option<u64>);

/// One host and its member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Member {
    /// Whether etcd runs on the host.
    pub(crate) runs: bool,
    pub(crate) reachable: bool,
    /// The installed version. Members that serve have 3.6.14.
    pub(crate) version: Option<&'static str>,
    /// Why it could not be inspected, though it was reached.
    pub(crate) failed: Option<&'static str>,
    pub(crate) data: Data,
    pub(crate) log: Log,
    /// The ID of the cluster that its data belongs to.
    pub(crate) of: &'static str,
    /// The owner of its data, if that is another member.
    pub(crate) holds: Option<&'static str>,
    pub(crate) listed: bool,
    pub(crate) learner: bool,
    pub(crate) enabled: bool,
    pub(crate) certificate: bool,
    pub(crate) left_wal: bool,
    pub(crate) unmounted: bool,
    /// Whether force-new-cluster was interrupted.
    pub(crate) alone: bool,
    /// The phase of a restore that was interrupted.
    pub(crate) restoring: Option<&'static str>,
    /// The result of starting it, if that was tried: whether its log reports damaged data.
    pub(crate) tried: Option<bool>,
    /// What its files show.
    pub(crate) damage: Option<&'static str>,
    /// Whether it was still loading its data then.
    pub(crate) loading: bool,
    /// Whether an error of its host kept it from starting.
    pub(crate) host_error: bool,
    /// Whether it runs with an older configuration.
    pub(crate) pending: bool,
    pub(crate) hash: u32,
    /// Its newest revision, if it reports that.
    pub(crate) revision: Option<i64>,
    /// Why this host cannot ask the cluster, or others cannot ask its member.
    pub(crate) shut_out: Option<&'static str>,
    /// Whether the others cannot be seen from this host.
    pub(crate) cut_off: bool,
    pub(crate) logins: Option<super::logins::Logins>,
}

pub(crate) const MEMBER: Member = Member {
    runs: true,
    reachable: true,
    version: Some("3.6.14"),
    failed: None,
    data: Data::Whole,
    log: (2, 10, Some(10), Some(10)),
    of: "c1",
    holds: None,
    listed: true,
    learner: false,
    enabled: true,
    certificate: true,
    left_wal: false,
    unmounted: false,
    alone: false,
    restoring: None,
    tried: None,
    damage: None,
    loading: false,
    host_error: false,
    pending: false,
    hash: 7,
    revision: None,
    shut_out: None,
    cut_off: false,
    logins: None,
};
pub(crate) const DOWN: Member = Member { runs: false, ..MEMBER };
/// A member with data that could not be started.
pub(crate) const TRIED: Member = Member { tried: Some(false), ..DOWN };
pub(crate) const LOST: Member = Member { data: Data::Gone, ..DOWN };

#[derive(Clone, Debug)]
pub(crate) struct Scene {
    pub(crate) name: &'static str,
    net: usize,
    pub(crate) members: Vec<Member>,
    variables: Value,
    pub(crate) request: Value,
    /// An alarm, and the number of the member that it names, from 1; 0 for none.
    pub(crate) alarm: Option<(&'static str, usize)>,
    pub(crate) compares: bool,
    /// How many members were removed from the inventory, and are still in the databases.
    pub(crate) removed: usize,
    /// Whether the databases still have the members' old addresses.
    pub(crate) moved: bool,
    /// Whether their member lists can be read in any case.
    pub(crate) has_lists: bool,
    pub(crate) backups: Option<etcd_facts::Backups>,
}

impl Scene {
    pub(crate) fn new(members: &[Member]) -> Self {
        Self {
            name: "etcd",
            net: 0,
            members: members.to_vec(),
            variables: json!({}),
            request: json!({}),
            alarm: None,
            compares: true,
            removed: 0,
            moved: false,
            has_lists: false,
            backups: None,
        }
    }

    /// The same, as another cluster.
    pub(crate) fn named(mut self, name: &'static str, net: usize) -> Self {
        (self.name, self.net) = (name, net);
        self
    }

    pub(crate) fn set(mut self, name: &str, value: &str) -> Self {
        self.variables[name] = value.into();
        self
    }

    pub(crate) fn ask(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.request[name] = value.into();
        self
    }

    pub(crate) fn alarm(mut self, kind: &'static str, of: usize) -> Self {
        self.alarm = Some((kind, of));
        self
    }

    pub(crate) fn host(&self, index: usize) -> String {
        format!("10.0.{}.{}", self.net, index + 1)
    }

    fn id(index: usize) -> String {
        format!("{:x}", index + 1)
    }

    /// Whether the member serves, where there is a quorum.
    fn takes_part(&self, index: usize) -> bool {
        let member = &self.members[index];
        member.runs && member.listed
    }

    pub(crate) fn has_quorum(&self) -> bool {
        let voters =
            || (0..self.members.len()).filter(|index| self.members[*index].listed && !self.members[*index].learner);
        voters().filter(|index| self.takes_part(*index)).count() > voters().count() / 2
    }

    /// Whether the host can query the cluster.
    pub(crate) fn sees(&self, index: usize) -> bool {
        let member = &self.members[index];
        member.shut_out.is_none() && (self.has_quorum() && !member.cut_off || self.takes_part(index))
    }

    /// The cluster as seen by a host.
    fn view(&self, from: usize) -> Value {
        let alarms: Vec<Value> = self
            .alarm
            .iter()
            .map(|(kind, of)| json!({ "kind": kind, "member_id": (*of > 0).then(|| format!("{of:x}")) }))
            .collect();
        let errors: Vec<String> = self
            .alarm
            .iter()
            .map(|(kind, of)| if *of == 0 { format!("alarm:{kind} ") } else { format!("memberID:{of} alarm:{kind} ") })
            .collect();
        let seat = |(index, member): (usize, &Member)| {
            let answers =
                self.takes_part(index) && (index == from || !self.members[from].cut_off) && member.shut_out.is_none();
            let healthy = answers && self.has_quorum();
            let kind = if self.takes_part(index) { member.shut_out.unwrap_or("unreachable") } else { "unreachable" };
            let status =
                json!({ "version": "3.6.14", "errors": errors, "raft_term": member.log.0, "raft_index": member.log.1 });
            json!({ "id": Self::id(index), "name": format!("{}-{}", self.name, index + 1),
                    "peer_urls": [format!("https://{}:2380", self.host(index))],
                    "client_urls": [format!("https://{}:2379", self.host(index))],
                    "is_learner": member.learner, "started": true, "healthy": healthy,
                    "corrupt": self.alarm == Some(("CORRUPT", index + 1)),
                    "error": if healthy { Value::Null } else { json!({ "kind": kind, "reason": "x" }) },
                    "status": if answers { status } else { Value::Null } })
        };
        let leader = (0..self.members.len()).find(|index| self.takes_part(*index) && !self.members[*index].learner);
        let leader = leader.filter(|_| self.has_quorum()).map(Self::id);
        let members: Vec<Value> =
            self.members.iter().enumerate().filter(|(_, member)| member.listed).map(seat).collect();
        json!({ "id": "c1", "leader": leader, "members": members, "alarms": alarms })
    }

    fn observed(&self, index: usize) -> Value {
        let member = &self.members[index];
        let (term, position, commit, applied) = member.log;
        let mut data = match member.data {
            Data::Whole => {
                json!({ "state": "member", "member_id": member.holds.map_or_else(|| Self::id(index), str::to_owned), "cluster_id": member.of, "had_leader": true,
                                   "log": { "term": term, "index": position, "commit": commit, "applied": applied } })
            }
            Data::Gone => json!({ "state": "absent", "left_wal": member.left_wal }),
            Data::Unreadable => json!({ "state": "unreadable", "reason": "no log" }),
        };
        data["alone"] = (member.alone && member.data == Data::Whole).into();
        data["damage"] = member.damage.into();
        data["unmounted"] = member.unmounted.then_some("/data").into();
        let restore = member.restoring.map(|phase| {
            json!({ "cluster": self.name, "phase": phase, "token": "t", "cluster_id": "cc", "initial_cluster": "",
                    "snapshot": "/b/x.db", "sha256": "00", "time": "T", "former": "member", "former_member_id": null,
                    "former_cluster_id": null, "revision": null })
        });
        // The list in its database.
        let port = if self.moved { 3380 } else { 2380 };
        let listed = |index: usize| json!({ "id": Self::id(index), "name": "", "peer_urls": [format!("https://{}:{port}", self.host(index))] });
        let mut host = facts::clean(&self.host(index));
        if self.removed > 0 || self.moved || self.has_lists {
            host["members"] =
                json!({ "known": (0..self.members.len() + self.removed).map(listed).collect::<Vec<_>>() });
        }
        let sees = self.sees(index);
        let kind = member.shut_out.unwrap_or("unreachable");
        json!({ "version": member.version, "data": data, "restore": restore, "host": host, "backups": self.backups,
                "logins": member.logins.map(super::logins::fact),
                "serving": self.takes_part(index) && self.has_quorum(),
                "pending": if member.pending { vec!["log-level"] } else { vec![] },
                "certificate": if member.certificate { json!({"subject": "x"}) } else { Value::Null },
                "unit": { "active_state": if member.runs { "active" } else { "inactive" },
                          "unit_file_state": if member.enabled { "enabled" } else { "disabled" } },
                "cluster": if sees { self.view(index) } else { Value::Null },
                "cluster_error": if sees { Value::Null } else { json!({ "kind": kind, "reason": "x" }) } })
    }

    fn tried(&self, index: usize) -> Option<Value> {
        let member = &self.members[index];
        let damaged = member.tried.filter(|_| member.reachable && !(member.runs && self.has_quorum()))?;
        Some(json!({ "failed": true, "msg": "it does not start", "damaged": damaged, "loading": member.loading,
                     "host_error": member.host_error }))
    }

    fn hashes(&self) -> Value {
        let up = || (0..self.members.len()).filter(|index| self.takes_part(*index));
        let hashes: Map<String, Value> = up().map(|index| (Self::id(index), self.members[index].hash.into())).collect();
        let revisions = up().filter_map(|index| Some((Self::id(index), self.members[index].revision?.into())));
        json!({ "revision": 5, "members": hashes, "revisions": revisions.collect::<Map<_, _>>() })
    }

    pub(crate) fn try_plan(&self) -> Result<Value, Failure> {
        self.try_plan_with(&[])
    }

    /// The plan if the first host is in a cluster of its own with the same ID.
    pub(crate) fn try_plan_split(&self, lone: &Self) -> Result<Value, Failure> {
        self.try_all(&[], Some(lone.observed(0))).map(recovery)
    }

    /// The plan for these clusters in one run.
    pub(crate) fn try_plan_with(&self, others: &[&Self]) -> Result<Value, Failure> {
        self.try_all(others, None).map(recovery)
    }

    fn try_all(&self, others: &[&Self], first: Option<Value>) -> Result<Value, Failure> {
        let (mut groups, mut variables, mut observed) = (Map::new(), Map::new(), Map::new());
        let (mut tried, mut hashes) = (Map::new(), Map::new());
        let mut names = Vec::new();
        for scene in std::iter::once(self).chain(others.iter().copied()) {
            let hosts: Vec<String> = (0..scene.members.len()).map(|index| scene.host(index)).collect();
            for (index, host) in hosts.iter().enumerate() {
                let mut of_host = scene.variables.clone();
                of_host["etcd_seq"] = (index + 1).into();
                of_host["etcd_cluster"] = scene.name.into();
                if scene.members[index].learner {
                    of_host["etcd_learner"] = true.into();
                }
                variables.insert(host.clone(), of_host);
                if let Some(cause) = scene.members[index].failed {
                    observed.insert(host.clone(), json!({ "failed": true, "msg": cause }));
                } else if scene.members[index].reachable {
                    observed.insert(host.clone(), scene.observed(index));
                }
                tried.extend(scene.tried(index).map(|tried| (host.clone(), tried)));
            }
            if scene.compares {
                hashes.insert(scene.name.into(), scene.hashes());
            }
            groups.insert(scene.name.into(), hosts.clone().into());
            names.extend(hosts);
        }
        if let Some(first) = first {
            observed.insert(self.host(0), first);
        }
        let pki = crate::start::PKI.with(|pki| json!(pki.path()));
        // "Chosen" as JSON, in hexadecimal.
        let chosen = json!({ "etcd_root_password": "2243686f73656e22" });
        let secrets: Map<String, Value> = names.iter().map(|host| (host.clone(), chosen.clone())).collect();
        let mut inventory = run(
            json!({ "groups": groups, "hosts": variables, "secrets": secrets, "play_hosts": names, "pki_dir": pki }),
        )?;
        let request = &self.request;
        let hashes = request["hashes"].as_object().unwrap_or(&hashes);
        let results = hashes.iter().map(|(cluster, hashes)| {
            json!({ "item": { "cluster": cluster, "host": "x" }, "etcd": { "cluster": { "hashes": hashes } } })
        });
        let passes = if request["last"] == true { 5 } else { u8::from(request["again"] == true) };
        // As if the last call had only asked to compare data.
        let last =
            json!({ "passes": passes, "tried": tried, "join": [], "compare": [{ "cluster": "x", "host": "x" }] });
        let text = |name: &str| request[name].as_str().unwrap_or_default().to_owned();
        let mut arguments = json!({
            "state": "recover",
            "hosts": if request["hosts"].is_null() { json!(names) } else { request["hosts"].clone() },
            "from": text("from"), "snapshot": text("snapshot"),
            "recovery": if request["first"] == true { Value::Null } else { request["recovery"].as_object().cloned().map_or(last, Value::from) },
            "unsupervised": request["unsupervised"] == true,
            "started": request["started"].as_object().cloned().unwrap_or_default(),
            "salvaged": request["salvaged"].as_object().cloned().unwrap_or_default(),
            "compared": { "x": { "results": results.collect::<Vec<_>>() } },
        });
        // Moved, because `json!` would copy them in each of the thousands of cases of a property.
        arguments["clusters"] = inventory.values["clusters"].take();
        arguments["observed"] = observed.into();
        Ok(run(arguments)?.values.into())
    }

    /// All results.
    pub(crate) fn outcome(&self) -> Value {
        self.try_all(&[], None).unwrap_or_else(|failure| panic!("{}", failure.msg))
    }

    pub(crate) fn plan(&self) -> Value {
        self.try_plan().unwrap_or_else(|failure| panic!("{}", failure.msg))
    }

    #[track_caller]
    pub(crate) fn refused(&self, codes: &[Code], parts: &[&str]) {
        crate::refused(self.try_plan(), codes, parts);
    }
}

/// The result `recovery`, with the `steps` and `refusals`.
fn recovery(mut all: Value) -> Value {
    for name in ["steps", "refusals"] {
        all["recovery"][name] = all[name].take();
    }
    all["recovery"].take()
}

pub(crate) fn texts(value: &Value) -> Vec<String> {
    serde_json::from_value(value.clone()).unwrap()
}

/// Whether one of the plan's sentences has all of these parts.
#[track_caller]
pub(crate) fn says(plan: &Value, list: &str, parts: &[&str]) {
    let sentences = texts(&plan[list]);
    assert!(
        sentences.iter().any(|text| parts.iter().all(|part| text.contains(part))),
        "{parts:?} is not in {sentences:?}"
    );
}

/// Asserts that the plan leaves a problem with this code and all these parts.
#[track_caller]
pub(crate) fn leaves(plan: &Value, code: Code, parts: &[&str]) {
    says(plan, "left", parts);
    let has = |refusal: &Value| parts.iter().all(|part| refusal["message"].as_str().unwrap().contains(part));
    let refusals = plan["refusals"].as_array().unwrap();
    assert!(refusals.iter().any(|refusal| refusal["code"] == json!(code) && has(refusal)), "no {code} in {refusals:?}");
}
