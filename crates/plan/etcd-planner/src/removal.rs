//! Plans the removal of members and clusters. Data is deleted only after its member has left the cluster, or together
//! with the whole cluster.

/// The files that are deleted.
mod cleanup;
/// Removal of a whole cluster.
mod ending;
/// The last snapshot, once the members are stopped.
pub(crate) mod last_snapshot;
/// Removal of some members.
mod leaving;
/// What remains on the hosts.
mod staying;
/// The steps of the role.
mod steps;

use crate::common::answers::Answers;
use crate::common::hosts::{self, Purpose};
use crate::common::leaving::Leaving;
use crate::common::live::Listing;
use crate::common::observed::{Live, Observed, read};
use crate::common::steps::{Delegation, StepList, Task};
use etcd_cluster::membership::{Peer, Roster};
use etcd_errors::{Code, Command, Failure, Findings, Force, Refusal, refusal};
use etcd_facts::{Cluster, Context, DataState, File, Member, Outcome, Steps};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;
use steps::Action;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info` on the hosts of the run.
    observed: Answers,
    /// The results of `etcd_info` on members outside of the run.
    outside: Answers,
    /// The hosts of the run.
    hosts: Vec<String>,
    /// `etcd_rm_members`: members that are no longer in the inventory, by name, address or ID. If set, the hosts of the
    /// run are not removed.
    members: Option<Value>,
    /// The steps that the tags select. `all` includes every step, independent of the tags.
    steps: Steps,
    all: bool,
    /// Whether the run has no `-l`.
    without_limit: bool,
    /// The hosts of the group `infra`, and the files with the members' scrape targets on them.
    monitors: Vec<String>,
    targets: Vec<Target>,
}

/// A file with the scrape targets of one member, which has the member's name.
#[derive(Debug, Deserialize)]
struct Target {
    path: PathBuf,
}

/// Parses `etcd_rm_members`: a list, or a comma-separated string from the command line.
fn named(members: &Value) -> Result<Vec<String>, Refusal> {
    let one = |name: &Value| etcd_config::catalogue::text(name).map(|name| name.trim().to_owned());
    let names: Option<Vec<String>> = match members {
        Value::Array(names) => names.iter().map(one).collect(),
        names => one(names).map(|names| names.split(',').map(|name| name.trim().to_owned()).collect()),
    };
    names.ok_or_else(|| {
        refusal!(InvalidMembers, "";
            "etcd_rm_members is {members}: use a list of names, addresses or IDs, or a string with commas")
    })
}

impl Request {
    /// Whether members are removed from their cluster.
    fn leaves(&self) -> bool {
        self.all || self.steps.leave
    }

    /// Whether data is deleted.
    fn deletes(&self) -> bool {
        self.all || self.steps.data
    }

    /// Whether members are stopped.
    fn stops(&self) -> bool {
        self.all || self.steps.stop
    }

    /// Refuses to end several clusters only because `-l` was forgotten.
    fn unselected(&self) -> Option<Refusal> {
        let names = self.clusters.keys().collect_vec();
        let ends_all = self.without_limit && self.members.is_none() && (self.stops() || self.deletes());
        let first = names.first().filter(|_| ends_all && names.len() > 1)?;

        Some(refusal!(SeveralClusters, names.iter().join(","), one = Command::again().limit(first),
            all = Command::again().limit("all");
            "the run has no -l, and would remove the clusters {}: select one, as in {one}; to remove all of them: {all}",
            names.iter().join(" and ")))
    }

    /// Whether a last snapshot is taken.
    fn saves(&self) -> bool {
        self.all || self.steps.snapshot
    }
}

/// The plan.
#[derive(Debug, Default, Serialize)]
struct Removal {
    #[serde(skip)]
    steps: StepList<Action>,
    hosts: BTreeMap<String, HostRemoval>,
    /// Members to remove from a remaining cluster, in this order.
    leaving: Vec<Leaving>,
    /// The hosts that take the last snapshots of removed clusters.
    snapshots: Vec<Delegation>,
    /// The hosts whose logs are read for those snapshots after the stop.
    #[serde(skip)]
    logs: Vec<String>,
    /// The files with scrape targets to delete.
    targets: Vec<File>,
    /// Warnings about what remains on hosts, and how to remove it later.
    #[serde(skip)]
    remarks: Vec<String>,
    /// What remains of each cluster after the run.
    #[serde(skip)]
    results: Vec<String>,
}

/// The result of `state=remove`.
#[derive(Serialize)]
struct Planned {
    steps: Vec<Task<Action>>,
    table: Vec<String>,
    summary: Vec<String>,
    cleanup: cleanup::Cleanup,
    #[serde(flatten)]
    removal: Removal,
}

/// What becomes of a host. The default is nothing.
#[derive(Debug, Default, Serialize)]
pub(crate) struct HostRemoval {
    /// Whether the host can be reached.
    reachable: bool,
    /// Whether the host has no member of a remaining cluster after the run.
    gone: bool,
    /// Whether its whole cluster is removed.
    ends: bool,
    /// Whether etcd is stopped without checks of the quorum.
    forced: bool,
    /// The owner of the data.
    member_id: Option<String>,
    cluster_id: Option<String>,
    /// An entry of the log up to which the snapshot of the serving cluster has all writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    saved_through: Option<u64>,
    /// The hosts of the group `infra`, if this host deletes the scrape targets for all.
    monitors: Vec<String>,
}

/// A cluster of the run.
struct ClusterRemoval<'a> {
    cluster: &'a Cluster,
    request: &'a Request,
    /// The facts of hosts in the run, and of members outside of it.
    seen: BTreeMap<&'a str, Observed>,
    outside: BTreeMap<&'a str, Observed>,
    /// The view of a host that knows the leader.
    view: Option<&'a Live>,
    roster: Option<Roster>,
}

/// Plans `state=remove`.
pub(crate) fn run(request: &Request, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut removal = plan(request, findings);
    findings.report()?;
    findings.warnings.append(&mut removal.remarks);
    removal.leaving = crate::common::leaving::in_turn(removal.leaving, context);
    let mut summary = removal.steps.summary(|_| !context.check_mode);
    if !summary.is_empty() {
        summary.append(&mut removal.results);
    } else if !context.check_mode && removal.steps.iter().any(|(action, _)| action == Action::Clean) {
        summary.push("no member was left to remove".to_owned());
    }
    let (steps, table) = (removal.steps.tasks_with_table(context.check_mode), removal.steps.table());
    let planned = Planned { steps, table, summary, cleanup: cleanup::options(context.check_mode), removal };
    Ok(Outcome::new(false).with_fields(planned))
}

/// Plans the removal for every cluster of the run.
fn plan(request: &Request, findings: &mut Findings) -> Removal {
    let mut removal = Removal::default();
    let members = match request.members.as_ref().map(named).transpose() {
        Ok(members) => members,
        Err(problem) => {
            findings.problems.push(problem);
            return removal;
        }
    };
    findings.problems.extend(request.unselected());
    findings.problems.extend(hosts::one_machine(&request.observed));
    let (mut unknown, mut known) = (members.clone().unwrap_or_default(), Vec::new());
    for cluster in request.clusters.values() {
        let planner = ClusterRemoval::new(cluster, request, findings);
        let risks =
            crate::common::zones::risks(cluster, |member| members.is_some() || !request.hosts.contains(&member.host));
        findings.warnings.extend(risks.iter().map(|risk| format!("after the removal, {risk}")));
        if let Some(members) = &members {
            let others = planner.take_out_named(members, &mut removal, findings);
            unknown.retain(|name| others.contains(&name.as_str()));
            planner.deregister_named(&mut removal);
            known.extend(planner.described());
            planner.steps(&mut removal);
            continue;
        }
        findings.problems.extend(hosts::problems(cluster, &planner.seen, Purpose::Remove));
        // Further advice would be to start such a member with a run.
        if planner.seen.values().any(|seen| seen.host.dormant().is_some()) {
            continue;
        }
        findings.warnings.extend(hosts::left_drop_ins(cluster, &planner.seen));
        if planner.going().count() == cluster.members.len() {
            planner.end(&mut removal, findings);
        } else {
            planner.shrink(&mut removal, findings);
        }
        planner.steps(&mut removal);
        planner.remark(&mut removal);
    }
    // Some may have left in an interrupted run. If it is all of them, a name is probably mistyped.
    let mistyped = members.is_some_and(|members| members.len() == unknown.len());
    let known = known.join("; ");
    let refusal =
        |name: &String| refusal!(NoSuchMember, name; "{name} is not a member, so there is nothing to remove: {known}");
    findings.refuse_if(mistyped, unknown.iter().map(refusal));
    if !removal.hosts.is_empty() || !removal.targets.is_empty() {
        // With `run_once`, an unreachable monitoring host would end the run for all hosts.
        let first = request.hosts.iter().find(|host| request.observed.asked(host));
        if let Some(host) = first {
            removal.hosts.entry(host.clone()).or_default().monitors.clone_from(&request.monitors);
            if !request.monitors.is_empty() && (request.all || request.steps.deregister) {
                removal.steps.add(Action::Deregister, host);
            }
        }
    }
    for host in &request.hosts {
        removal.hosts.entry(host.clone()).or_default();
    }
    removal
}

impl<'a> ClusterRemoval<'a> {
    fn new(cluster: &'a Cluster, request: &'a Request, findings: &mut Findings) -> Self {
        let (observed, outside) = (&request.observed, &request.outside);
        let views =
            cluster.hosts.iter().filter_map(|host| observed.found.get(host).or_else(|| outside.found.get(host)));
        let view = views.filter_map(|seen| seen.cluster.as_ref()).find(|view| view.leader.is_some());
        let roster = view.map(Roster::from_facts).transpose().unwrap_or_else(|failure| {
            findings.problems.push(Refusal::new(Code::UnexpectedFacts, &cluster.name, failure.msg));
            None
        });
        let seen = read(cluster, observed, findings);
        let outside = read(cluster, outside, findings);
        Self { cluster, request, seen, outside, view, roster }
    }

    /// The members to remove.
    fn going(&self) -> impl Iterator<Item = &'a Member> {
        self.cluster.members.iter().filter(|member| self.request.hosts.contains(&member.host))
    }

    /// The running cluster's id.
    fn id(&self) -> Option<&'a str> {
        self.view.map(|view| view.id.as_str())
    }

    fn peer(&self, member: &Member) -> Option<&Peer> {
        let seen = self.seen.get(member.host.as_str()).or_else(|| self.outside.get(member.host.as_str()));
        let id = seen.and_then(|seen| seen.data.member_id.as_deref());
        let holds = |peer: &Peer| id.is_some_and(|id| id == etcd_facts::hex(peer.id));
        self.roster.as_ref()?.peers.iter().find(|peer| peer.is_at(&member.peer_url) || holds(peer))
    }

    fn is_peer_of(&self, peer: &Peer, member: &Member) -> bool {
        self.peer(member).is_some_and(|other| other.id == peer.id)
    }

    fn host(&self, member: &Member, gone: bool, ends: bool) -> HostRemoval {
        let seen = self.seen.get(member.host.as_str());
        HostRemoval {
            reachable: seen.is_some(),
            gone,
            ends,
            forced: gone || member.is_forced(Force::Restart),
            member_id: seen.and_then(|seen| seen.data.member_id.clone()),
            cluster_id: seen.and_then(|seen| seen.data.cluster_id.clone()),
            saved_through: self.applied_by_leader().filter(|_| ends && self.saving_host().is_some()),
            monitors: Vec::new(),
        }
    }

    /// The last entry that the leader had applied when it was inspected. Any later snapshot has it.
    fn applied_by_leader(&self) -> Option<u64> {
        let view = self.view?;
        Some(view.by_id(view.leader.as_deref())?.status.as_ref()?.raft_applied_index)
    }

    /// Refuses to delete unreadable data, and data of other clusters.
    fn foreign_data(&self, own: Option<&str>) -> Vec<Refusal> {
        let deleted = self.going().filter(|member| self.request.deletes() && !member.keeps_data);
        let problems = deleted.filter_map(|member| {
            let seen = self.seen.get(member.host.as_str())?;
            let (host, data_dir) = (&member.host, &member.data_dir);
            let cause = match (seen.data.state, seen.data.cluster_id.as_deref()) {
                (DataState::Unreadable, _) => {
                    format!("holds no readable etcd data ({})", seen.data.reason.as_deref().unwrap_or_default())
                }
                (DataState::Member, Some(id)) if Some(id) != own => format!("holds the data of another cluster ({id})"),
                _ => return None,
            };
            Some(refusal!(ForeignDataKept, host, option = Command::again().set("etcd_rm_data", false);
                "{data_dir} of {host} {cause}, and is not deleted: to remove everything else: {option}; or {}",
                seen.moving(data_dir)))
        });
        problems.collect()
    }
}

fn labels<'a>(peers: impl Iterator<Item = &'a Peer>) -> String {
    peers.map(|peer| peer.label.as_str()).join(", ")
}
