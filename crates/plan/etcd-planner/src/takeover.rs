//! Plans `state=takeover`: members that another installer has set up get this collection's unit, one of each cluster at a time.

/// Compares a running member with the inventory.
mod comparison;

use crate::common::answers::HostResults;
use crate::common::cluster::{ClusterFacts, non_empty};
use crate::common::hosts::{self, Purpose, WITHOUT_TAKEOVER};
use crate::common::refused::{Refused, refuse};
use crate::common::steps::{RoleSteps, StepList};
use crate::common::waves::interruptions;
use crate::common::{disk_space, displaced};
use crate::status::ClusterStatus;
use comparison::Running;
use etcd_errors::{Code, Failure, Findings, Playbook, Refusal, listed, refusal};
use etcd_facts::desired::{Configuration, Desired};
use etcd_facts::{Cluster, Context, Directory, Instance, Live, Member, UNIT_FILE, size};
use etcd_host::unit_file::TAKEOVER;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct TakeoverRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: HostResults,
    /// The results of `etcd_adopt`.
    instances: HostResults<Vec<Instance>>,
    /// The hosts, as `etcd_inventory` returned them.
    desired: BTreeMap<String, Desired>,
}

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    /// Write a generated root password to its file on the controller, before any host gets it.
    KeepPassword,
    Snapshot,
    TakeOver {
        wave: usize,
    },
    ApplyJobs,
}

/// The result of `state=takeover`.
#[derive(Debug, Serialize)]
pub struct TakeoverPlan<'a> {
    #[serde(flatten)]
    steps: RoleSteps<Action>,
    /// The files and the `initial-cluster-token` of each host that is taken over.
    configurations: BTreeMap<&'a str, Configuration>,
    tokens: BTreeMap<&'a str, &'a str>,
}

/// Plans `state=takeover`.
pub fn plan<'a>(
    request: &'a TakeoverRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<TakeoverPlan<'a>, Failure> {
    let (mut steps, mut tokens, mut waves) = (StepList::default(), BTreeMap::new(), BTreeMap::new());
    findings.problems.extend(hosts::one_machine(&request.observed));
    for cluster in request.clusters.values() {
        let status = ClusterStatus::new(cluster, &request.observed, findings);
        let members = match members(request, &status) {
            Ok(members) => members,
            Err(Refused(problems)) => {
                findings.problems.extend(problems);
                continue;
            }
        };

        let token = members.iter().find_map(|(_, _, instance)| instance.text("initial-cluster-token"));
        let Some(mut due) = non_empty(members.into_iter().filter(|(_, _, instance)| !instance.managed)) else {
            continue;
        };
        findings.problems.extend(comparison::problems(cluster, &due, &request.desired));
        findings.problems.extend(displaced::refusal(&status));
        let Some(live) = &status.live else {
            findings.problems.extend(status.outage());
            continue;
        };
        findings.problems.extend(unfit(&status, live));

        due.sort_by_key(|(_, seen, _)| seen.data.member_id == live.leader);
        for (wave, (member, _, instance)) in due.into_iter().enumerate() {
            let host = member.host.as_str();
            if wave == 0 {
                if cluster.has_unkept_password() {
                    steps.add(Action::KeepPassword, host);
                }
                let saving = format!("saving a snapshot of {}", size(disk_space::largest_database(live).unwrap_or(0)));
                let what = format!("save cluster {}", cluster.name);
                steps.add(Action::Snapshot, host).changes(what, "before its first member restarts").announce(saving);
            }
            let why = format!("another installer has written {}", instance.unit.as_deref().unwrap_or_default());
            steps.add(Action::TakeOver { wave }, host).changes(format!("take over {}", member.name), why);
            // As a member of ours, it gets the default jobs.
            steps.add(Action::ApplyJobs, host);
            waves.insert(host.to_owned(), wave);
            tokens.insert(host, cluster.token.as_deref().or(token).unwrap_or("etcd-cluster"));
        }
    }

    findings.report()?;
    findings.warnings.extend(interruptions(&request.clusters, &waves));
    findings.warnings.extend((!steps.is_empty()).then(|| LOGIN_SHELLS.to_owned()));
    let closing = closing(&steps, context.check_mode);
    let staged = tokens.iter().filter_map(|(host, token)| Some((*host, staged(request.desired.get(*host)?, token))));
    Ok(TakeoverPlan { steps: steps.for_role(context, closing), configurations: staged.collect(), tokens })
}

/// The lines at the end of the run.
fn closing(steps: &StepList<Action>, check_mode: bool) -> Vec<String> {
    let kept = "the old units and the files that were replaced are in /var/lib/etcd-takeover/before on each host";
    let next = "stop running the old installer's tasks for etcd, which would undo this";
    if steps.is_empty() {
        vec!["all members have this collection's unit already".to_owned()]
    } else if check_mode {
        Vec::new()
    } else {
        vec![kept.to_owned(), format!("{next}; from now on: {}", Playbook::Etcd)]
    }
}

/// The files for a member that still runs: its data keeps its owner, and the new unit waits beside the old files.
fn staged(desired: &Desired, token: &str) -> Configuration {
    let mut files = desired.configuration.clone();
    files.set("initial-cluster-token", token);
    files.directories = ["/etc/etcd", TAKEOVER].map(|path| Directory::new(path, "root", "0755")).into();
    for unit in files.files.iter_mut().filter(|file| file.path == Path::new(UNIT_FILE)) {
        unit.path = Path::new(TAKEOVER).join("etcd.service");
    }
    files
}

/// Commands that have worked before would otherwise fail without an explanation.
const LOGIN_SHELLS: &str = "after a takeover, login shells on the members get endpoints and certificates from /etc/profile.d/etcdctl.sh, \
                            and etcdctl refuses options for those: leave them out; before a script that has them, such as Kubespray's \
                            etcdctl.sh, run in bash: unset ${!ETCDCTL_@}";

/// Refuses members whose units do not have them running. Their instances are only what these units would start.
fn down(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let hosts = facts.hosts_where(|seen| seen.foreign_unit().is_some() && !seen.is_active())?;
    let name = &facts.cluster.name;
    Some(refusal!(TakeoverImpossible, hosts.join(","), recover = Playbook::Recover.run().limit(name);
        "the member of cluster {name} on {} is down, and cannot be taken over: start or repair it first: {recover}",
        listed(&hosts)))
}

/// All members, or why some cannot be taken over.
fn members<'a, 'b>(request: &'a TakeoverRequest, facts: &'b ClusterFacts<'a>) -> Result<Vec<Running<'a, 'b>>, Refused> {
    refuse(hosts::manual_repair(facts).or_else(|| down(facts)))?;

    // The hosts by the cause, and whether an adoption helps.
    let mut causes: BTreeMap<(String, bool), Vec<&str>> = BTreeMap::new();
    let (results, mut members) = (&request.instances, Vec::new());
    for member @ Member { host, data_dir, .. } in &facts.cluster.members {
        let mut blame = |cause: String, is_undescribed| causes.entry((cause, is_undescribed)).or_default().push(host);
        let Some((seen, instances)) = facts.seen(member).zip(results.found.get(host)) else {
            let why = if results.asked(host) { results.why_unknown(host) } else { "is left out by -l".to_owned() };
            blame(format!("the host {why}: run it for all hosts of the cluster"), false);
            continue;
        };
        let Some(instance) = instances.iter().find(|instance| seen.has_data_of(&instance.member_id)) else {
            let next = "start the member, or have an inventory written that describes it";
            blame(format!("no etcd runs with the data in {data_dir}: {next}: {}", Playbook::Adopt), true);
            continue;
        };
        for why in instance.obstacles().into_iter().filter(|_| !instance.managed) {
            blame(format!("{why}; {WITHOUT_TAKEOVER} work without a takeover"), false);
        }
        members.push((member, seen, instance));
    }

    refuse(causes.into_iter().map(|((cause, is_undescribed), hosts)| {
        let refusal = refusal!(TakeoverImpossible, hosts.join(",");
            "the member of cluster {} on {} cannot be taken over: {cause}",
            facts.cluster.name, listed(&hosts));
        refusal.suggesting(is_undescribed.then_some(Playbook::Adopt))
    }))?;
    Ok(members)
}

/// Why no member of a cluster that serves may restart.
fn unfit(status: &ClusterStatus<'_>, live: &Live) -> Vec<Refusal> {
    let name = &status.cluster.name;
    let mut problems = hosts::problems(status, Purpose::Repair);
    // The takeover moves the drop-ins of the old unit away.
    problems.retain(|problem| !matches!(problem.code, Code::NotTakenOver | Code::DropIn));
    // The comparison of each instance has the same in more detail.
    problems.retain(|problem| !matches!(problem.code, Code::ManifestDiffers | Code::ManifestUnusable));
    // Also for members of other installers, which may run as root so far.
    problems.retain(|problem| !matches!(problem.code, Code::ClosedDirectory | Code::UntrustedProgram));
    problems.extend(hosts::paths::all_unstartable(status));
    problems.extend(status.alarms());
    let down = live.members.iter().filter(|listed| !listed.healthy);
    problems.extend(down.map(|listed| refusal!(TakeoverImpossible, name; "{} of cluster {name} does not serve: bring it back first", listed.label())));
    problems.extend(status.unknown_members().map(|listed| refusal!(TakeoverImpossible, name; "{} of cluster {name} is not in the inventory: add its host", listed.label())));
    problems
}
