//! Plans `state=consumers`: the endpoints that applications get, which of them are updated, and whose old passwords still have to work.

/// Endpoints that go away.
mod ending;
/// The steps of the role.
mod steps;

use crate::common::answers::{Answers, Loops};
use crate::common::authorities;
use crate::common::observed::{LiveMember, Observed, read};
use crate::common::restore_record::restored_at;
use crate::common::steps::StepList;
use ending::{Ending, Leaving, Moving};
use etcd_errors::{Failure, Findings, Playbook, Refusal, refusal};
use etcd_facts::consumers::{Consumers, Place};
use etcd_facts::{AuthState, Cluster, Context, Outcome};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The applications of each cluster that has any, as `etcd_inventory` returned them.
    applications: BTreeMap<String, Consumers>,
    /// The results of `etcd_info` on any members.
    observed: Answers,
    /// Whether the applications are inspected, and the results.
    inspected: bool,
    consumers: Inspections,
    /// Empty until the run has waited for them.
    waited: Inspections,
    /// The hosts of the run, and those of its current batch that have not failed.
    hosts: Vec<String>,
    batch: Vec<String>,
    /// The directories in which a certificate authority would be created.
    missing_authorities: Vec<String>,
    /// Empty unless members are about to restart with other client URLs.
    moving: BTreeMap<String, Moving>,
    /// Empty unless members are about to leave.
    leaving: Vec<Leaving>,
}

/// The results for applications, by a host of their cluster.
pub(crate) type Inspections = Loops<Inspected>;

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
    pub(crate) application: Option<Program>,
}

/// The program of an application.
#[derive(Debug, Deserialize)]
pub(crate) struct Program {
    pub(crate) name: String,
    pub(crate) version: String,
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
    /// The newest release of the members. Empty if none is known.
    etcd_version: String,
    /// Whether their users are created, and whether those of old passwords are deleted.
    creates_users: bool,
    deletes_users: bool,
    /// The applications with something to do.
    due: Vec<Due<'a>>,
    /// The applications whose files are written on the controller.
    controller: &'a [Place],
    /// The applications that have to know one of the remaining endpoints before the others go away.
    waits: Vec<&'a Place>,
    remaining: Vec<String>,
    /// The applications that may still use an old password on one of their hosts, and so keep its user.
    behind: BTreeSet<&'a str>,
    /// The hosts on which the inspection has failed; and those together with the unreachable ones.
    failed: BTreeSet<&'a str>,
    missed: BTreeSet<&'a str>,
    /// What a refresh leaves to the user. It fails only a host of this cluster, and only after the updates.
    #[serde(rename = "remains", serialize_with = "Refusal::serialize_messages")]
    pub(crate) refusals: Vec<Refusal>,
}

impl Plan<'_> {
    /// Leaves all applications as they are.
    fn update_none(&mut self) {
        self.due.clear();
        self.controller = &[];
        self.deletes_users = false;
    }

    fn certifies(&self) -> bool {
        self.due.iter().any(|due| due.certify) || self.controller.iter().any(|place| place.certified)
    }

    /// The refusal to certify applications with a new authority.
    fn without_authority(&self, name: &str, missing: &[String]) -> Option<Refusal> {
        (self.certifies() && !missing.is_empty()).then(|| {
            refusal!(CaMissing, name;
                "{} has no certificate authority, and the applications of cluster {name} need certificates of the one that the members have: copy its ca.key and ca.crt there, and run the same command again",
                missing.join(", "))
        })
    }

    /// The refusal for applications whose inspection has failed.
    fn left_out(&self, cluster: &Cluster) -> Option<Refusal> {
        let name = &cluster.name;
        if cluster.rotates && !self.missed.is_empty() {
            let hosts = self.missed.iter().join(", ");
            return Some(
                refusal!(RotationUnsafe, name; "the applications on {hosts} were left as they are, for the reasons above, so the rotation of the CA pauses: correct that, and run the same command again"),
            );
        }
        let hosts = self.failed.iter().join(", ");
        (!hosts.is_empty()).then(|| {
            refusal!(ConsumerLeftOut, name, refresh = Playbook::Consumers.run().limit(name);
                "the applications on {hosts} were left as they are, for the reasons above; all others are up to date: correct that, and run {refresh}")
        })
    }
}

#[derive(Debug, Serialize)]
struct Due<'a> {
    item: &'a Place,
    certify: bool,
    #[serde(skip)]
    actions: &'a [String],
}

/// Plans each cluster.
pub(crate) fn run(request: &Request, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let (mut plans, mut steps, check_mode) = (BTreeMap::new(), StepList::default(), context.check_mode);
    for (name, cluster) in &request.clusters {
        let seen = read(cluster, &request.observed, findings);
        // An isolated member may have an old member list.
        let views = seen.values().filter_map(|seen| seen.cluster.as_ref()).max_set_by_key(|live| live.leader.is_some());
        let voters: Vec<&LiveMember> =
            views.iter().flat_map(|live| &live.members).filter(|member| !member.is_learner).collect();
        let applications = request.applications.get(name);
        let desired = applications.map(|desired| desired.endpoints.clone()).unwrap_or_default();
        let mut endpoints = desired.clone();
        endpoints.retain(|url| voters.iter().any(|voter| voter.client_urls.contains(url)));
        let serving: BTreeSet<&String> =
            voters.iter().filter(|voter| voter.healthy).flat_map(|voter| &voter.client_urls).collect();
        let auth = views.last().and_then(|live| live.auth);
        let newest = seen.values().filter_map(Observed::release).max();
        let results = request.consumers.on(&cluster.hosts);
        let hosts = |has: fn(&Inspected) -> bool| -> BTreeSet<&str> {
            results.iter().filter(|result| has(result)).map(|result| result.item.host.as_str()).collect()
        };
        let missed = hosts(|result| result.failed || result.unreachable);
        let behind = results.iter().filter(|result| result.outdated || missed.contains(result.item.host.as_str()));
        let due = results.iter().filter(|result| !result.actions.is_empty());
        let mut plan = Plan {
            endpoints: if endpoints.is_empty() { desired } else { endpoints },
            serving: serving.into_iter().cloned().collect(),
            restored_at: seen.values().find_map(restored_at).unwrap_or_default(),
            etcd_version: newest.map(|version| version.to_string()).unwrap_or_default(),
            // In check mode, the cluster may not exist yet. Authentication that is off stays off.
            creates_users: !check_mode && auth != Some(AuthState::Off) && cluster.authenticates(),
            deletes_users: !check_mode || auth == Some(AuthState::On),
            due: due
                .map(|result| Due { item: &result.item, certify: result.certify, actions: &result.actions })
                .collect(),
            controller: applications.map(|desired| desired.controller.as_slice()).unwrap_or_default(),
            waits: Vec::new(),
            remaining: Vec::new(),
            behind: behind.map(|result| result.item.name.as_str()).collect(),
            failed: hosts(|result| result.failed),
            missed,
            refusals: Vec::new(),
        };
        let first = cluster.members.iter().find(|member| request.batch.contains(&member.host));
        if let Some(first) = first {
            let places = applications.map(|applications| applications.hosts.as_slice()).unwrap_or_default();
            let ending = Ending { request, cluster, first, places };
            findings.problems.extend(applications.and_then(|_| decide(&ending, &seen, check_mode, &mut plan)));
            steps::add(&ending, &plan, check_mode, &mut steps);
        }
        plans.insert(name.as_str(), plan);
    }
    findings.report()?;
    let refusals: Vec<&Refusal> = plans.values().flat_map(|plan| &plan.refusals).collect();
    Ok(steps.outcome(context, Vec::new()).with("refusals", refusals).with("consumers", &plans))
}

/// Completes the plan for what the run is about to do. Returns the refusal that ends the run on all hosts.
fn decide<'a>(
    ending: &Ending<'a>,
    seen: &BTreeMap<&str, Observed>,
    check_mode: bool,
    plan: &mut Plan<'a>,
) -> Option<Refusal> {
    let (request, name) = (ending.request, &ending.cluster.name);
    if !request.moving.is_empty() {
        return ending.change_port(seen, plan);
    }
    let unsigned = plan.without_authority(name, &request.missing_authorities).filter(|_| !check_mode);
    let foreign = authorities::not_of_the_members(ending.cluster, seen, "the applications");
    let unsigned = unsigned.or(foreign.filter(|_| plan.certifies()));
    if request.leaving.is_empty() {
        if unsigned.is_some() {
            plan.update_none();
        }
        plan.refusals.extend(unsigned.or_else(|| plan.left_out(ending.cluster)));
        return None;
    }
    let untold = ending.untold(plan);
    if !ending.loses_members() {
        // The removal has chosen no member of it to create users with.
        plan.update_none();
        return untold;
    }
    untold.or(unsigned).or_else(|| ending.leave(plan))
}
