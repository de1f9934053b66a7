//! Plans `state=maintain`: what the tags ask for, wherever that is safe.

/// Plans `state=jobs`: installs, updates and removes the autopilot.
pub mod jobs;
/// Stops and starts whole clusters.
mod outage;
/// Patches and reboots hosts.
mod reboot;
/// The request of `state=maintain`.
mod request;
/// The steps of role `etcd_maintain`.
mod steps;

pub use request::MaintenanceRequest;

use crate::common::live::Listing;
use crate::common::steps::{Name, Row, Tag, Task};
use crate::common::{disk_space, hosts};
use crate::health::{DEFRAG_MIN_UNUSED_PERCENT, MemberStatus};
use crate::status::ClusterStatus;
use etcd_errors::{Command, Failure, Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::{AlarmKind, Context, KnownClient, Live, LiveMember, Member, size};
use itertools::Itertools;
use serde::Serialize;
use steps::{Action, ClusterWork, Maintenance};

/// The result of `state=maintain`.
#[derive(Debug, Serialize)]
pub struct MaintenancePlan {
    steps: Vec<Task<Action>>,
    table: Vec<String>,
    turns: Vec<ClusterWork>,
}

/// Plans `state=maintain`.
pub fn plan(
    request: &MaintenanceRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<MaintenancePlan, Failure> {
    let Maintenance { steps, turns } = plan_clusters(request, findings);
    findings.report()?;
    let mut tasks = Vec::from_iter(Task::printing(Name::Show, steps.table()));
    tasks.extend(steps.tasks(context.check_mode));
    let mut summary = steps.summary(|_| !context.check_mode);
    if request.reboots.is_some() && steps.rows().is_empty() {
        summary.push("no host has anything to do".to_owned());
    }
    tasks.extend(Task::printing(Name::Summarize, summary));
    Ok(MaintenancePlan { steps: tasks, table: steps.table(), turns })
}

/// Plans the maintenance of all clusters.
fn plan_clusters(request: &MaintenanceRequest, findings: &mut Findings) -> Maintenance {
    let mut maintenance = Maintenance::default();
    let operations = request.operations();
    if operations.contains(&Tag::EtcdReboot) {
        findings.problems.extend((operations.len() > 1).then(|| {
            refusal!(StopWithOtherTags, "";
            "etcd_reboot cannot be combined with other tags: run one after the other")
        }));
        maintenance.steps = reboot::steps(request, findings);
        return maintenance;
    }
    let whole = operations.iter().find(|operation| matches!(operation, Tag::EtcdStop | Tag::EtcdStart));
    if whole.is_some() && operations.len() > 1 {
        findings.problems.push(refusal!(StopWithOtherTags, "";
            "etcd_stop and etcd_start cannot be combined with other tags: run one after the other"));
        return maintenance;
    }
    for cluster in request.clusters.values() {
        let planner = ClusterStatus::new(cluster, &request.observed, findings);
        if whole.is_some() {
            if let Some(unmanaged) = hosts::not_taken_over(&planner) {
                findings.problems.push(unmanaged);
                continue;
            }
            let replaced = planner.seen.iter().filter_map(|(host, seen)| hosts::replaced_release(host, seen));
            findings.problems.extend(hosts::paths::all_unstartable(&planner).into_iter().chain(replaced));
        }
        match whole {
            Some(Tag::EtcdStart) => planner.start(&mut maintenance, findings),
            Some(_) => planner.stop(&request.hosts, &mut maintenance, findings),
            None => planner.maintain(&operations, &mut maintenance, findings),
        }
    }
    maintenance
}

/// The step of a member. None if too little of its database is unused.
fn defragmentation(status: &MemberStatus, above: i64) -> Option<Row> {
    let (all, used) = status.db_size.zip(status.db_size_in_use)?;
    let why = format!("{} of the {} of its database are unused", size(all - used), size(all));
    let host = status.host.as_deref().unwrap_or(&status.name);
    ((all - used).saturating_mul(100) > all.saturating_mul(above)).then(|| Row::new(host, "defragment", why))
}

impl ClusterStatus<'_> {
    /// Plans what one host does to a cluster that serves.
    fn maintain(&self, operations: &[Tag], maintenance: &mut Maintenance, findings: &mut Findings) {
        let outage = self.outage();
        let Some((host, live)) = self.host.zip(self.live.as_ref()).filter(|_| outage.is_empty()) else {
            // A cluster that is stopped, or does not exist yet, does not keep the others waiting.
            findings.refuse_if(!self.rests(), outage);
            return;
        };
        let name = &self.cluster.name;
        let quota = self.cluster.members.first().map_or(0, |member| member.quota);
        let mut turn = ClusterWork { cluster: name.clone(), host: host.to_owned(), quota, ..ClusterWork::default() };
        let mut rows = Vec::new();
        for operation in operations {
            match operation {
                Tag::EtcdCompact => match self.compacted_by(live) {
                    Some(problem) => findings.problems.push(problem),
                    None => {
                        turn.compact = true;
                        let why = "deletes old revisions: clients that read or watch those start again";
                        rows.push(Row::new(host, format!("compact cluster {name}"), why));
                    }
                },
                Tag::EtcdDefrag => self.defragment(live, &mut turn, &mut rows, findings),
                Tag::EtcdDisarm => self.disarm(live, &mut turn, &mut rows, findings),
                Tag::EtcdMoveLeader => match self.next_leader(live) {
                    Err(problem) => findings.problems.push(problem),
                    Ok(None) => {}
                    Ok(Some(next)) => {
                        turn.leader.clone_from(&next.id);
                        let what = format!("move the leader of cluster {name}");
                        rows.push(Row::new(host, what, format!("to {}", next.label())));
                    }
                },
                _ => {}
            }
        }
        if !rows.is_empty() {
            maintenance.steps.add(Action::Maintain, host).rows(rows);
            maintenance.turns.push(turn);
        }
    }

    /// Plans the defragmentation of the members whose disks have room for it.
    fn defragment(&self, live: &Live, turn: &mut ClusterWork, rows: &mut Vec<Row>, findings: &mut Findings) {
        let member_rows = self.member_rows();
        if !turn.compact && !member_rows.iter().any(|status| status.fragmented) {
            return;
        }
        findings.problems.extend(self.obstacles(live));
        let unused = self.cluster.members.first().map_or(DEFRAG_MIN_UNUSED_PERCENT, |member| member.unused.0);
        turn.defragment = true;
        turn.space = disk_space::spaces(self, live);
        turn.unused_above = unused.min(DEFRAG_MIN_UNUSED_PERCENT) - 1;

        for status in &member_rows {
            let Some(row) = defragmentation(status, turn.unused_above) else { continue };
            let member = self.cluster.members.iter().find(|member| status.host.as_ref() == Some(&member.host));
            let Some(member) = member.filter(|member| self.seen.contains_key(member.host.as_str())) else {
                findings.warnings.push(format!(
                    "{} is not defragmented, because its host was not inspected, and its disk may be too full: run {maintain} when all of its hosts answer",
                    status.name, maintain = Playbook::Maintain.run().limit(&self.cluster.name)
                ));
                continue;
            };
            // What a compaction leaves in use is known only afterwards, when the module checks it.
            findings.problems.extend(self.too_small_to_defragment(member).filter(|_| !turn.compact));
            rows.push(row);
        }
    }

    /// Why a cluster is not compacted.
    fn compacted_by(&self, live: &Live) -> Option<Refusal> {
        let clients = &live.usage.as_ref()?.known;
        (clients.contains(&KnownClient::Kubernetes {}) && !self.cluster.is_forced(Force::Compact)).then(|| {
            refusal!(KubernetesCompacts, self.cluster.name, force = Force::Compact;
                "cluster {} belongs to Kubernetes, whose API server compacts it every five minutes if its user has the role root, as with the preset kube_apiserver of etcd_consumers; to compact it now: {force}",
                self.cluster.name)
        })
    }

    fn disarm(&self, live: &Live, turn: &mut ClusterWork, rows: &mut Vec<Row>, findings: &mut Findings) {
        let name = &self.cluster.name;
        if live.has_alarm(AlarmKind::Corrupt) {
            findings.problems.push(refusal!(CorruptAlarm, name, recover = Playbook::Recover;
                "members of cluster {name} have different data: {recover} replaces the damaged ones, and disarms CORRUPT then"));
        }
        if live.has_alarm(AlarmKind::NoSpace) {
            turn.disarm.push(AlarmKind::NoSpace);
            let why = "if its databases are smaller than their quota";
            rows.push(Row::new(&turn.host, format!("disarm NOSPACE of cluster {name}"), why));
        }
    }

    /// The member that should lead, if it does not yet. Without a wish, the most current one.
    fn next_leader<'a>(&'a self, live: &'a Live) -> Result<Option<&'a LiveMember>, Refusal> {
        let fits = |listed: &&LiveMember| listed.healthy && !listed.is_learner && !live.accuses(listed);
        let leads = |listed: &LiveMember| live.leader.as_ref() == Some(&listed.id);
        let prefers = self.cluster.members.first().map(|member| member.prefers.as_str()).unwrap_or_default();
        let mut wishes = prefers.split(',').map(str::trim).filter(|wish| !wish.is_empty()).peekable();
        if wishes.peek().is_none() {
            let others = live.members.iter().filter(|listed| fits(listed) && !leads(listed));
            return Ok(others.max_by_key(|listed| listed.status.as_ref().map(|status| status.raft_applied_index)));
        }
        let of = |wish: &str| self.cluster.members.iter().find(|member| wish == member.host || wish == member.name);
        let wished: Vec<&Member> = wishes.filter_map(of).collect();
        match wished.iter().filter_map(|member| self.listed(member)).find(fits) {
            Some(next) => Ok(Some(next).filter(|next| !leads(next))),
            None if wished.is_empty() => Err(refusal!(LeaderUnavailable, self.cluster.name;
                "etcd_leader_prefer is {prefers}, which names no member of cluster {}: use names of its hosts in the inventory",
                self.cluster.name)),
            None => {
                let hosts = wished.iter().map(|member| member.host.as_str()).join(", ");
                Err(refusal!(LeaderUnavailable, self.cluster.name,
                    option = Command::again().set("etcd_leader_prefer", "HOST");
                    "{hosts} cannot lead cluster {}, because no voting member serves there: bring it back, or name another one: {option}", self.cluster.name))
            }
        }
    }

    /// Why no member of a cluster that serves may be taken down.
    fn obstacles(&self, live: &Live) -> Vec<Refusal> {
        let name = &self.cluster.name;
        let mut obstacles: Vec<Refusal> = self.mixed().into_iter().chain(self.alarms()).collect();
        let down = live.members.iter().filter(|listed| !listed.healthy);
        obstacles.extend(down.map(|listed| {
            refusal!(DefragUnsafe, name, status = Playbook::Status.run().limit(name);
                "{} of cluster {name} does not serve, and a member is defragmented only while all others do: bring it back first; {status} says how",
                listed.label())
        }));
        let joining = self.cluster.voters().filter_map(|member| {
            let listed = self.listed(member).filter(|listed| listed.healthy && listed.is_learner)?;
            Some(refusal!(DefragUnsafe, member.host, converge = Playbook::Etcd.run().limit(&member.host);
                "{} of cluster {name} is still a learner: promote it first: {converge}", listed.label()))
        });
        obstacles.extend(joining);
        obstacles.extend(self.unknown_members().filter(|listed| listed.is_learner).map(|listed| self.unknown(listed)));
        if live.voting().count() == 1 && !self.cluster.is_forced(Force::Restart) {
            obstacles.push(refusal!(SingleVoter, name, force = Force::Restart;
                "cluster {name} has only one voting member, and does not answer while that is defragmented: to do it anyway: {force}"));
        }
        obstacles
    }
}
