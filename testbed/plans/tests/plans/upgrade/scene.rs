//! A cluster, and the facts that its hosts return, from a few properties of each.

use crate::{facts, run};
use etcd_config::version::Version;
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use serde_json::{Map, Value, json};

/// One host and its member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Member {
    /// The version that runs, or the installed one if the member is down.
    pub(crate) version: Version,
    pub(crate) serves: bool,
    pub(crate) started: bool,
    pub(crate) learner: bool,
    /// Whether the host is in the inventory, in the run, and can be reached.
    pub(crate) known: bool,
    pub(crate) asked: bool,
    pub(crate) reachable: bool,
    /// Whether the host has the member's data.
    pub(crate) data: bool,
    /// Whether its upgrade was interrupted.
    pub(crate) upgrading: bool,
    pub(crate) hash: u32,
}

/// A member that serves.
fn serving(version: Version) -> Member {
    Member {
        version,
        serves: true,
        started: true,
        learner: false,
        known: true,
        asked: true,
        reachable: true,
        data: true,
        upgrading: false,
        hash: 7,
    }
}

/// A member that does not serve.
pub(crate) fn down(version: Version) -> Member {
    Member { serves: false, ..serving(version) }
}

#[derive(Clone, Debug)]
pub(crate) struct Scene {
    name: &'static str,
    net: usize,
    pub(crate) members: Vec<Member>,
    /// The member that leads, or else the next one that can.
    pub(crate) leader: usize,
    /// `etcd_version` of each host.
    pub(crate) wanted: Vec<Value>,
    auth: Option<&'static str>,
    alarm: Option<&'static str>,
    /// The size of all databases, and the part in use.
    sizes: (i64, i64),
    force: &'static str,
    /// The older version that the cluster is prepared for.
    downgrade_to: Option<&'static str>,
    /// `etcd_install_method` and `etcd_archive`.
    source: (&'static str, &'static str),
    /// Further options of the module.
    options: Value,
}

impl Scene {
    pub(crate) fn new(versions: &[&str], target: &str) -> Self {
        Self {
            name: "etcd",
            net: 0,
            members: versions.iter().map(|version| serving(version.parse().unwrap())).collect(),
            leader: 0,
            wanted: vec![target.into(); versions.len()],
            auth: Some("off"),
            alarm: None,
            sizes: (0, 0),
            force: "",
            downgrade_to: None,
            source: ("archive", "/releases/etcd-v{version}.tar.gz"),
            options: json!({}),
        }
    }

    /// The same, as another cluster.
    pub(crate) fn named(mut self, name: &'static str, net: usize) -> Self {
        (self.name, self.net) = (name, net);
        self
    }

    pub(crate) fn with(mut self, index: usize, change: impl Fn(&mut Member)) -> Self {
        change(&mut self.members[index]);
        self
    }

    pub(crate) fn alarm(mut self, kind: &'static str) -> Self {
        self.alarm = Some(kind);
        self
    }

    pub(crate) fn sizes(mut self, all: i64, used: i64) -> Self {
        self.sizes = (all, used);
        self
    }

    pub(crate) fn authenticated(mut self, auth: Option<&'static str>) -> Self {
        self.auth = auth;
        self
    }

    pub(crate) fn force(mut self, word: &'static str) -> Self {
        self.force = word;
        self
    }

    pub(crate) fn downgrading(mut self, to: &'static str) -> Self {
        self.downgrade_to = Some(to);
        self
    }

    pub(crate) fn installed_from(mut self, method: &'static str, archive: &'static str) -> Self {
        self.source = (method, archive);
        self
    }

    pub(crate) fn ask(mut self, option: &str, value: impl Into<Value>) -> Self {
        self.options[option] = value.into();
        self
    }

    pub(crate) fn host(&self, index: usize) -> String {
        format!("10.0.{}.{}", self.net, index + 1)
    }

    fn id(index: usize) -> String {
        format!("{:x}", index + 1)
    }

    /// The leader, if there is a quorum.
    pub(crate) fn leads(&self) -> Option<usize> {
        let voters = || self.members.iter().filter(|member| !member.learner);
        let quorum = voters().filter(|member| member.serves).count() > voters().count() / 2;
        let count = self.members.len();
        let mut next = (0..count).map(|offset| (self.leader + offset) % count);
        next.find(|index| quorum && self.members[*index].serves && !self.members[*index].learner)
    }

    fn listed(&self, index: usize) -> Value {
        let member = &self.members[index];
        let status = || {
            json!({ "version": member.version.to_string(), "downgrade_to": self.downgrade_to,
                                "db_size": self.sizes.0, "db_size_in_use": self.sizes.1 })
        };
        json!({ "id": Self::id(index), "name": if member.started { format!("{}-{}", self.name, index + 1) } else { String::new() },
                "peer_urls": [format!("https://{}:2380", self.host(index))],
                "is_learner": member.learner, "started": member.started, "healthy": member.serves,
                "status": if member.serves { status() } else { Value::Null } })
    }

    fn observed(&self, index: usize) -> Value {
        let member = &self.members[index];
        let all = || 0..self.members.len();
        let listed: Vec<Value> = all().map(|index| self.listed(index)).collect();
        let hashes: Map<String, Value> = all()
            .filter(|index| self.members[*index].serves)
            .map(|index| (Self::id(index), self.members[index].hash.into()))
            .collect();
        let alarms: Vec<Value> = self.alarm.iter().map(|kind| json!({ "kind": kind, "member_id": null })).collect();
        let cluster = self.leads().map(|leader| {
            json!({ "id": self.name, "leader": Self::id(leader), "auth": self.auth, "members": listed, "alarms": alarms,
                    "hashes": { "revision": 5, "members": hashes } })
        });
        let data = if member.data {
            json!({ "state": "member", "member_id": Self::id(index), "cluster_id": self.name, "had_leader": true })
        } else {
            json!({ "state": "absent" })
        };
        let state = match (member.serves, member.upgrading) {
            (true, _) => "active",
            (false, true) => "activating",
            (false, false) => "inactive",
        };
        let seen = json!({ "version": member.version.to_string(), "serving": member.serves, "data": data,
                           "upgrading": member.upgrading, "unit": { "active_state": state },
                           "cluster_error": if cluster.is_some() { Value::Null } else { json!({}) }, "cluster": cluster });
        let mut seen = facts::whole(&self.host(index), seen);
        seen["host"]["members"] = json!({ "known": listed });
        seen
    }

    /// The arguments of the module for this cluster and others.
    pub(crate) fn arguments(&self, others: &[&Self]) -> Value {
        let (mut groups, mut variables, mut observed) = (Map::new(), Map::new(), Map::new());
        let scenes = || std::iter::once(self).chain(others.iter().copied());
        for scene in scenes() {
            let known: Vec<usize> = (0..scene.members.len()).filter(|index| scene.members[*index].known).collect();
            groups.insert(scene.name.into(), known.iter().map(|index| scene.host(*index)).collect());
            for index in known {
                let (host, member) = (scene.host(index), &scene.members[index]);
                let (method, archive) = scene.source;
                let of_host = json!({ "etcd_seq": index + 1, "etcd_cluster": scene.name, "etcd_force": scene.force,
                            "etcd_install_method": method, "etcd_archive": archive, "etcd_version": "3.6" });
                variables.insert(host.clone(), of_host);
                if member.asked {
                    let silent = json!({ "failed": true, "unreachable": true, "msg": "timed out" });
                    observed.insert(host, if member.reachable { scene.observed(index) } else { silent });
                }
            }
        }
        let hosts: Vec<String> = variables.keys().cloned().collect();
        let inventory = run(json!({ "groups": groups, "hosts": variables, "play_hosts": hosts })).unwrap();
        let mut clusters = inventory.values["clusters"].clone();
        // The inventory refuses strings that are no versions.
        for scene in scenes() {
            let members = clusters[scene.name]["members"].as_array_mut().unwrap();
            for (member, wanted) in members.iter_mut().zip(&scene.wanted) {
                member["version"] = wanted.clone();
            }
        }
        let mut arguments = json!({ "state": "upgrade", "clusters": clusters, "observed": observed });
        for (option, value) in self.options.as_object().unwrap() {
            arguments[option] = value.clone();
        }
        arguments
    }

    pub(crate) fn try_plan(&self) -> Result<Outcome, Failure> {
        run(self.arguments(&[]))
    }

    #[track_caller]
    pub(crate) fn plan(&self) -> Value {
        self.plan_with(&[])
    }

    /// The plan for this cluster and others.
    #[track_caller]
    pub(crate) fn plan_with(&self, others: &[&Self]) -> Value {
        run(self.arguments(others)).unwrap_or_else(|failure| panic!("{}", failure.msg)).values.into()
    }

    #[track_caller]
    pub(crate) fn refused(&self, codes: &[Code], parts: &[&str]) {
        crate::refused(self.try_plan(), codes, parts);
    }
}
