//! A cluster of hosts, and the facts that they would report.

use crate::{run, run_in};
use etcd_errors::{Code, Failure};
use etcd_facts::{Context, Outcome};
use serde_json::{Map, Value, json};

pub(super) fn host(index: usize) -> String {
    format!("10.0.0.{}", index + 1)
}

/// A cluster of hosts, and their properties.
#[derive(Clone, Debug)]
pub(super) struct Scene {
    pub(super) members: Vec<Member>,
    /// The hosts of the run.
    pub(super) play: Vec<usize>,
    pub(super) variables: Value,
    pub(super) named: Vec<String>,
    pub(super) usage: Value,
    pub(super) steps: (bool, bool),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Member {
    /// Serves; has started; votes; answers over SSH; is in the cluster's list; is in the inventory.
    pub(super) serves: bool,
    pub(super) started: bool,
    pub(super) votes: bool,
    pub(super) reachable: bool,
    pub(super) listed: bool,
    pub(super) known: bool,
    /// It serves, but rejects queries.
    pub(super) mute: bool,
}

pub(super) const MEMBER: Member =
    Member { serves: true, started: true, votes: true, reachable: true, listed: true, known: true, mute: false };

impl Scene {
    pub(super) fn new(count: usize, play: &[usize]) -> Self {
        Self {
            members: vec![MEMBER; count],
            play: play.to_vec(),
            variables: json!({}),
            named: vec![],
            usage: json!({ "leases": { "count": 0 }, "clients": [], "complete": true }),
            steps: (true, true),
        }
    }

    pub(super) fn with(mut self, index: usize, change: impl Fn(&mut Member)) -> Self {
        change(&mut self.members[index]);
        self
    }

    pub(super) fn set(mut self, name: &str, value: Value) -> Self {
        self.variables[name] = value;
        self
    }

    pub(super) fn has_quorum(&self) -> bool {
        let voters = || self.members.iter().filter(|member| member.listed && member.votes);
        voters().filter(|member| member.serves).count() > voters().count() / 2
    }

    pub(super) fn view(&self) -> Value {
        let seat = |(index, member): (usize, &Member)| {
            json!({ "id": format!("{:x}", index + 1), "name": if member.started { format!("etcd-{}", index + 1) } else { String::new() },
                    "peer_urls": [format!("https://{}:2380", host(index))],
                    "client_urls": if member.started { vec![format!("https://{}:2379", host(index))] } else { vec![] },
                    "is_learner": !member.votes, "started": member.started, "healthy": member.serves })
        };
        let leader = self.members.iter().position(|member| member.listed && member.votes && member.serves);
        let leader = leader.filter(|_| self.has_quorum()).map(|index| format!("{:x}", index + 1));
        let members: Vec<Value> =
            self.members.iter().enumerate().filter(|(_, member)| member.listed).map(seat).collect();
        json!({ "id": "c1", "leader": leader, "members": members, "usage": self.usage })
    }

    pub(super) fn observed(&self, index: usize) -> Value {
        let member = &self.members[index];
        let data = if member.started {
            json!({ "state": "member", "member_id": format!("{:x}", index + 1), "cluster_id": "c1", "had_leader": true })
        } else {
            json!({ "state": "absent" })
        };
        let answers = member.serves && !member.mute;
        let cluster = if answers { self.view() } else { Value::Null };
        json!({ "version": "3.6.14", "data": data, "serving": answers, "cluster": cluster,
                "unit": { "active_state": if member.serves { "active" } else { "inactive" } },
                "cluster_error": if answers { Value::Null } else { json!({ "reason": "x" }) } })
    }

    pub(super) fn plan(&self) -> Result<Outcome, Failure> {
        run(self.arguments()?)
    }

    /// The plan in check mode.
    pub(super) fn predicted(&self) -> Value {
        let context = Context { check_mode: true, ..Context::default() };
        run_in(self.arguments().unwrap(), &context).unwrap().values.into()
    }

    /// The arguments of the module.
    pub(super) fn arguments(&self) -> Result<Value, Failure> {
        let known: Vec<usize> = (0..self.members.len()).filter(|index| self.members[*index].known).collect();
        let names: Vec<String> = known.iter().map(|index| host(*index)).collect();
        let variables: Map<String, Value> = known
            .iter()
            .map(|index| {
                let mut of = self.variables.clone();
                of["etcd_seq"] = json!(index + 1);
                (host(*index), of)
            })
            .collect();
        let play: Vec<String> = self.play.iter().map(|index| host(*index)).collect();
        let first =
            run(json!({ "groups": { "etcd": names }, "hosts": variables, "play_hosts": play, "removes": true }))?;
        let facts = |wanted: bool| -> Map<String, Value> {
            let hosts = known.iter().filter(|index| self.play.contains(index) == wanted);
            hosts
                .filter(|index| self.members[**index].reachable)
                .map(|index| (host(*index), self.observed(*index)))
                .collect()
        };
        let mut steps = first.values["steps"].clone();
        (steps["leave"], steps["data"], steps["snapshot"]) =
            (json!(self.steps.0), json!(self.steps.1), json!(self.steps.1));
        let named = if self.named.is_empty() { Value::Null } else { json!(self.named) };
        Ok(
            json!({ "state": "remove", "clusters": first.values["clusters"], "observed": facts(true), "outside": facts(false),
                    "hosts": play, "members": named, "steps": steps, "monitors": ["10.0.9.1"], "targets": first.values["targets"] }),
        )
    }

    pub(super) fn removal(&self) -> Value {
        self.plan().unwrap().values.into()
    }

    #[track_caller]
    pub(super) fn refused(&self, codes: &[Code], parts: &[&str]) {
        crate::refused(self.plan(), codes, parts);
    }
}

pub(super) fn leaving(removal: &Value) -> Vec<(String, String)> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let list = removal["leaving"].as_array().unwrap();
    list.iter().map(|leaving| (text(&leaving["id"]), text(&leaving["delegate"]))).collect()
}
