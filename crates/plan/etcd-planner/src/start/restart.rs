//! Plans `state=restart`: the order in which members get their new files. Each wave has at most one member of each cluster,
//! and the leader comes last.

use super::action::Action;
use crate::common::steps::{StepList, Task};
use crate::common::waves::{awaits_consumers, interruptions};
use etcd_errors::Findings;
use etcd_facts::{Cluster, Context, Object};
use serde::{Deserialize, Deserializer, Serialize};
use std::collections::BTreeMap;

/// The wave of each host that restarts, counted from 0.
fn order(request: &RestartRequest) -> BTreeMap<String, usize> {
    let mut waves = BTreeMap::new();
    for cluster in request.clusters.values() {
        let results = cluster.members.iter().filter_map(|member| request.restarts.get_key_value(&member.host));
        let mut due = Vec::from_iter(results.filter(|(_, restart)| !restart.restart_needed.is_empty()));
        // The sort is stable, so followers keep the order of `etcd_seq`.
        due.sort_by_key(|(_, restart)| restart.is_leader);
        waves.extend(due.into_iter().enumerate().map(|(wave, (host, _))| (host.clone(), wave)));
    }
    waves
}

/// The restarts as steps.
fn steps(RestartRequest { clusters, restarts }: &RestartRequest, waves: &BTreeMap<String, usize>) -> StepList<Action> {
    let mut steps = StepList::default();
    let awaiting = clusters.values().filter(|cluster| awaits_consumers(cluster)).flat_map(|cluster| &cluster.hosts);
    steps.add_all(Action::AwaitConsumers, awaiting.filter(|host| waves.contains_key(*host)));
    for (host, &wave) in waves {
        let reasons = restarts.get(host).map(|restart| restart.restart_needed.join(", ")).unwrap_or_default();
        let why = format!("started before the changes of {reasons}");
        steps.add(Action::Restart { wave }, host).changes(format!("restart in wave {}", wave + 1), why);
    }
    steps
}

/// The parameters of `state=restart`.
#[derive(Debug, Deserialize)]
pub struct RestartRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_service`, by host.
    #[serde(deserialize_with = "without_skipped")]
    pub(crate) restarts: BTreeMap<String, etcd_facts::Restart>,
}

fn without_skipped<'de, D: Deserializer<'de>>(results: D) -> Result<BTreeMap<String, etcd_facts::Restart>, D::Error> {
    let mut results = Object::deserialize(results)?;
    results.retain(|_, result| result["skipped"] != true);
    serde_json::from_value(results.into()).map_err(serde::de::Error::custom)
}

/// The result of `state=restart`.
#[derive(Debug, Serialize)]
pub struct RestartPlan {
    steps: Vec<Task<Action>>,
    table: Vec<String>,
    summary: Vec<String>,
    waves: BTreeMap<String, usize>,
}

/// Plans `state=restart`.
pub fn plan(request: &RestartRequest, context: &Context, findings: &mut Findings) -> RestartPlan {
    let waves = order(request);
    findings.warnings.extend(interruptions(&request.clusters, &waves));
    let steps = steps(request, &waves);
    RestartPlan {
        steps: steps.tasks_with_table(context.check_mode),
        table: steps.table(),
        summary: steps.summary(|_| !context.check_mode),
        waves,
    }
}
