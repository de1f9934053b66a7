//! Plans `state=backup`: the steps of role `etcd_backup`. It refuses to install timers on hosts where no backup can succeed.

/// The steps that role `etcd_backup` can take.
mod action;
/// The snapshots in all places.
pub mod catalogue;
/// The newest snapshot of each cluster.
pub mod fetching;

use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::hosts::{self, Purpose};
use crate::common::jobs;
use crate::common::kubernetes::Release;
use crate::common::observed::{Observed, runs};
use crate::common::steps::{RoleSteps, StepList, Tag};
use action::Action;
use etcd_errors::{Failure, Findings, Playbook, Refusal, listed, refusal};
use etcd_facts::{Cluster, Context, Job, Part};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct BackupPlanRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: HostResults,
    /// Whether the run takes a backup. If not, it may prepare hosts that get their cluster later.
    starts: bool,
    /// Without any, the hosts are only checked.
    tags: Vec<Tag>,
    /// `etcd_snapshot`, or the target in a recording.
    snapshot: String,
}

/// The result of `state=backup`.
#[derive(Debug, Serialize)]
pub struct BackupPlan<'a> {
    #[serde(flatten)]
    steps: RoleSteps<Action>,
    replacements: BTreeMap<&'a str, BTreeMap<PathBuf, String>>,
}

/// Plans `state=backup`.
pub fn plan<'a>(
    request: &'a BackupPlanRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<BackupPlan<'a>, Failure> {
    let [installs, takes, lists, fetches, drills] =
        [Tag::EtcdBackupConf, Tag::EtcdBackupRun, Tag::EtcdList, Tag::EtcdFetch, Tag::EtcdDrill]
            .map(|tag| request.tags.contains(&tag));
    let starts = request.starts || takes && !context.check_mode;
    let mut steps = StepList::default();
    if installs {
        steps = jobs::plan(Action::ApplyJobs, &request.clusters, &request.observed, findings);
    }
    if findings.problems.is_empty() && (installs || request.tags.is_empty()) {
        check(request, starts, findings);
    }
    findings.report()?;
    let unscheduled = request.clusters.values().filter(|cluster| takes && cluster.turns_off(Job::Backup));
    findings.warnings.extend(unscheduled.map(jobs::without_backups));
    let is_named = !request.snapshot.is_empty();
    for member in request.clusters.values().flat_map(|cluster| &cluster.members) {
        let takes = takes && !member.jobs_off.contains(&Job::Backup);
        let all = [
            (Action::PredictCopies, takes && installs && context.check_mode),
            (Action::Run, takes),
            (Action::List, lists),
            (Action::History, request.tags.contains(&Tag::EtcdHistory)),
            (Action::FetchNamed, fetches && is_named),
            (Action::DrillNamed, drills && is_named),
            (Action::Newest, (fetches || drills) && !is_named),
        ];
        steps.add_due(all, &member.host);
        let release = request.observed.found.get(&member.host).and_then(|facts| Release::of(member, facts));
        steps.add_due(release.map(|release| (Action::UnpackPrograms { release }, installs || drills)), &member.host);
    }
    Ok(BackupPlan { steps: steps.for_role(context, Vec::new()), replacements: replacements(request) })
}

/// For each host, the files of other members that stand in for those that it has lost.
fn replacements(request: &BackupPlanRequest) -> BTreeMap<&str, BTreeMap<PathBuf, String>> {
    let mut by_host = BTreeMap::new();
    for cluster in request.clusters.values() {
        let members = ClusterFacts::read(cluster, &request.observed, &mut Findings::default());
        by_host.extend(members.seen.iter().map(|(host, observed)| (*host, jobs::replacements(&members, observed))));
    }
    by_host
}

/// Checks the hosts that have no backups yet. On the others, a failed backup is reported by its timer too.
fn check(request: &BackupPlanRequest, starts: bool, findings: &mut Findings) {
    for cluster in request.clusters.values().filter(|cluster| !cluster.turns_off(Job::Backup)) {
        let name = &cluster.name;
        let facts = ClusterFacts::read(cluster, &request.observed, findings);
        let seen = &facts.seen;
        let is_guest = seen.values().any(|seen| seen.unmanaged().is_some());
        let parts = [Part::Job(Job::Backup), Part::Program].into_iter().chain(is_guest.then_some(Part::Password));
        findings.problems.extend(hosts::paths::all_unwritable(&facts, &Vec::from_iter(parts)));
        findings.problems.extend(misnamed(&facts));
        let new = || seen.iter().filter(|(_, seen)| seen.backups.is_none());
        if new().next().is_none() {
            continue;
        }
        let cannot = format!("cannot set up backups of cluster {name}, because");
        if let Some(plain) = hosts::plain(&facts) {
            findings.problems.push(refusal!(BackupImpossible, name; "{cannot} {plain}").suggesting(plain.remedies));
            continue;
        }
        // The host of a foreign member that is down gets its timers like the others, while one of them serves.
        let serves = seen.values().any(|seen| seen.serving && seen.unmanaged().is_some());
        let is_down = |seen: &Observed| serves && seen.host.dormant().is_some();
        let is_bare =
            |seen: &Observed| !(seen.is_set_up() || seen.serving && seen.unmanaged().is_some() || is_down(seen));
        let mut bare = facts.clone();
        bare.seen.retain(|_, seen| seen.backups.is_none() && is_bare(seen));
        let mut foreign = hosts::problems(&bare, Purpose::Repair);
        if foreign.is_empty() && seen.values().all(|seen| seen.foreign_unit().is_some() && !seen.serving) {
            foreign.extend(hosts::not_taken_over(&facts));
        }
        let unreached = new().find_map(|(host, seen)| Some((host, seen.connection_error.as_ref()?)));
        let problem = if let Some((host, error)) = unreached {
            refusal!(BackupImpossible, name, adopt = Playbook::Adopt.run().limit(name);
                "{cannot} {host} cannot connect to its member ({}): correct that; for an inventory that describes the members: {adopt}", error.reason)
        } else if !foreign.is_empty() {
            refusal!(BackupImpossible, name; "{cannot} {}", Refusal::join(&foreign))
                .suggesting(foreign.into_iter().flat_map(|problem| problem.remedies))
        } else if !starts {
            continue;
        } else if !bare.seen.is_empty() {
            let hosts: Vec<&str> = bare.seen.into_keys().collect();
            refusal!(BackupImpossible, name, converge = Playbook::Etcd, recover = Playbook::Recover;
                "{cannot} it has no member on {}: run {converge} first, or {recover} if a member's data is lost", listed(&hosts))
        } else if seen.len() == cluster.members.len() && !seen.values().any(|seen| runs(seen) || seen.serving) {
            refusal!(BackupImpossible, name, converge = Playbook::Etcd;
                "{cannot} etcd.service runs on none of its hosts: start it with {converge}")
        } else {
            continue;
        };
        findings.problems.push(problem);
    }
}

/// Refuses an inventory whose names are not those of the running members. Each backup would fail, because it looks for its own member.
fn misnamed(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    facts.members_seen().find_map(|(member, seen)| {
        let running = &seen.host.process()?.settings.known()?.name;
        let is_listed = seen.listed().iter().any(|listed| listed.name == member.name);
        (*running != member.name && !is_listed).then(|| {
            refusal!(BackupImpossible, &facts.cluster.name, converge = Playbook::Etcd;
                "the member on {} runs as {running}, but this inventory names it {}, so its backups would fail: use the current inventory; \
                 if this is it, first run {converge}", member.host, member.name)
        })
    })
}
