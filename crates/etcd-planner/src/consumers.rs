//! Plans `state=consumers`: the endpoints that applications get, which of them are updated, and whose old passwords still have to work.

use crate::answers::Answers;
use crate::observed::{LiveMember, Observed, read};
use etcd_advice::Findings;
use etcd_facts::Cluster;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    clusters: BTreeMap<String, Cluster>,
    /// The applications of each cluster that has any, as `etcd_inventory` returned them.
    applications: BTreeMap<String, Desired>,
    /// The results of `etcd_info` on any members.
    observed: Answers,
    /// Empty until the applications are inspected.
    consumers: Inspections,
}

#[derive(Debug, Deserialize)]
struct Desired {
    /// The client URLs of the members that stay.
    endpoints: Vec<String>,
}

/// What a loop over applications has registered, by the member's host that ran it.
pub(crate) type Inspections = BTreeMap<String, Loop>;

/// The result of a loop, which may have been skipped.
#[derive(Debug, Deserialize)]
pub(crate) struct Loop {
    #[serde(default)]
    results: Vec<Inspected>,
}

/// The result of `etcd_consumer` in check mode. Failures have only a message.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Inspected {
    pub(crate) item: Place,
    pub(crate) failed: bool,
    pub(crate) unreachable: bool,
    pub(crate) msg: String,
    pub(crate) certify: bool,
    pub(crate) certificate_days: Option<i64>,
    pub(crate) actions: Vec<String>,
    pub(crate) outdated: bool,
}

/// An application on a host.
#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(default)]
pub(crate) struct Place {
    pub(crate) name: String,
    pub(crate) host: String,
    /// Its positions in `etcd_consumers`, and in the list of certificates.
    index: usize,
    number: usize,
}

/// The plan for the applications of a cluster.
#[derive(Debug, Serialize)]
pub(crate) struct Plan<'a> {
    /// The inventory's voters that the cluster has; all of them if it does not answer.
    endpoints: Vec<String>,
    /// The client URLs of the voters that serve.
    serving: Vec<String>,
    /// When the cluster was restored. Empty if it was not.
    restored_at: String,
    /// Whether their users are created, and whether those of old passwords are deleted.
    creates_users: bool,
    deletes_users: bool,
    /// The applications with something to do.
    due: Vec<Due<'a>>,
    /// The applications that may still use an old password on one of their hosts, and so keep its user.
    behind: BTreeSet<&'a str>,
    /// The hosts on which the inspection has failed; and those together with the unreachable ones.
    failed: BTreeSet<&'a str>,
    missed: BTreeSet<&'a str>,
}

#[derive(Debug, Serialize)]
struct Due<'a> {
    item: &'a Place,
    certify: bool,
}

/// The results for the applications of a cluster.
pub(crate) fn inspected<'a>(cluster: &Cluster, inspections: &'a Inspections) -> Vec<&'a Inspected> {
    cluster.hosts.iter().filter_map(|host| inspections.get(host)).flat_map(|of_host| &of_host.results).collect()
}

/// The plan for each cluster.
pub(crate) fn plan<'a>(request: &'a Request, check_mode: bool, findings: &mut Findings) -> BTreeMap<&'a str, Plan<'a>> {
    let mut plans = BTreeMap::new();
    for (name, cluster) in &request.clusters {
        let seen = read(cluster, &request.observed, findings);
        // An isolated member may have an old member list.
        let view = seen.values().filter_map(|seen| seen.cluster.as_ref()).max_by_key(|live| live.leader.is_some());
        let views = seen.values().filter_map(|seen| seen.cluster.as_ref());
        let views = views.filter(|live| live.leader.is_some() || view.is_some_and(|best| best.leader.is_none()));
        let voters: Vec<&LiveMember> =
            views.flat_map(|live| &live.members).filter(|member| !member.is_learner).collect();
        let desired = request.applications.get(name).map(|desired| desired.endpoints.clone()).unwrap_or_default();
        let mut endpoints = desired.clone();
        endpoints.retain(|url| voters.iter().any(|voter| voter.client_urls.contains(url)));
        let serving: BTreeSet<&String> =
            voters.iter().filter(|voter| voter.healthy).flat_map(|voter| &voter.client_urls).collect();
        let auth = view.and_then(|live| live.auth.as_deref());
        let results = inspected(cluster, &request.consumers);
        let hosts = |has: fn(&Inspected) -> bool| -> BTreeSet<&str> {
            results.iter().filter(|result| has(result)).map(|result| result.item.host.as_str()).collect()
        };
        let missed = hosts(|result| result.failed || result.unreachable);
        let behind = results.iter().filter(|result| result.outdated || missed.contains(result.item.host.as_str()));
        let due = results.iter().filter(|result| !result.actions.is_empty());
        let plan = Plan {
            endpoints: if endpoints.is_empty() { desired } else { endpoints },
            serving: serving.into_iter().cloned().collect(),
            restored_at: seen.values().find_map(restored_at).unwrap_or_default(),
            // In check mode, the cluster may not exist yet. Authentication that is off stays off.
            creates_users: !check_mode && auth != Some("off"),
            deletes_users: !check_mode || auth == Some("on"),
            due: due.map(|result| Due { item: &result.item, certify: result.certify }).collect(),
            behind: behind.map(|result| result.item.name.as_str()).collect(),
            failed: hosts(|result| result.failed),
            missed,
        };
        plans.insert(name.as_str(), plan);
    }
    plans
}

/// The time in the host's record of a restore, once its members may serve.
fn restored_at(seen: &Observed) -> Option<String> {
    let record: &Value = seen.restore.as_ref()?;
    let serves = record["phase"] == "starting" || record["phase"] == "restored";
    record["time"].as_str().filter(|_| serves).map(str::to_owned)
}
