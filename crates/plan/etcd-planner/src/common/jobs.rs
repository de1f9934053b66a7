//! The differences of jobs that hosts have reported, as the steps and refusals of a run, and as findings.

use super::answers::HostResults;
use super::cluster::{ClusterFacts, job_files};
use super::hosts::paths;
use super::observed::Observed;
use super::steps::{Row, StepList};
use etcd_errors::{Code, Command, Findings, Playbook, Refusal, grouped, listed};
use etcd_facts::{Cluster, Difference, Job, JobRole, Part};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// For a job's own role, in which `apply` is that step. Each host has it, because it also shows that the job works.
pub(crate) fn plan<A: Copy + Ord>(
    apply: A,
    clusters: &BTreeMap<String, Cluster>,
    answers: &HostResults,
    findings: &mut Findings,
) -> StepList<A> {
    let mut steps = StepList::default();
    for cluster in clusters.values() {
        let facts = ClusterFacts::read(cluster, answers, findings);
        let mut blocked = Vec::new();
        for (member, seen) in facts.members_seen() {
            steps.add(apply, &member.host).rows(changes(&member.host, seen));
            for (job, difference) in &seen.job_differences {
                let Difference::Blocked { cause, code, .. } = difference else { continue };
                let refusals = paths::unwritable(member, seen, &[Part::Job(*job), Part::Program]);
                if refusals.is_empty() {
                    blocked.push(((code.unwrap_or(Code::InvalidVariable), cause), member.host.as_str()));
                }
                findings.problems.extend(refusals);
            }
        }
        for ((code, cause), hosts) in grouped(blocked) {
            findings.problems.push(Refusal::new(code, hosts.join(","), format!("{}: {cause}", listed(&hosts))));
        }
    }
    steps
}

/// For a member whose jobs a run installs or repairs, their files on the members of the run, in case that it lacks some.
pub(crate) fn replacements(facts: &ClusterFacts<'_>, observed: &Observed) -> BTreeMap<PathBuf, String> {
    let due = observed.job_differences.iter();
    let due = due.filter(|(_, found)| matches!(found, Difference::Missing | Difference::Outdated(_)));
    let files: Vec<PathBuf> = due.flat_map(|(job, _)| [job.settings_file(), job.unit_file()]).collect();
    let intact = job_files(&facts.seen).into_iter().filter(|(file, _)| files.contains(file));
    intact.map(|(file, (_, text))| (file.clone(), text.clone())).collect()
}

/// The command of the job's own role that installs it.
fn installing(cluster: &Cluster, job: Job) -> Command {
    let (playbook, tag) = match job.spec().role {
        JobRole::Backup => (Playbook::Backup, "etcd_backup_conf"),
        JobRole::Monitor => (Playbook::Monitor, "etcd_autopilot"),
    };
    playbook.run().limit(&cluster.name).tag(tag)
}

/// The command that repairs a job.
pub(crate) fn repairing(facts: &ClusterFacts<'_>, job: Job) -> Command {
    let converge = Playbook::Etcd.run().limit(&facts.cluster.name);
    if facts.seen.values().any(|seen| seen.host.has_other_installer()) {
        installing(facts.cluster, job)
    } else if facts.seen.values().any(|seen| seen.configuration_changes.as_ref().is_some_and(|all| !all.is_empty())) {
        // Jobs need the member's files too, such as the password.
        converge
    } else {
        converge.tag("etcd_jobs")
    }
}

/// The advice for a job in which the members differ, and of which the inventory says nothing.
pub(crate) fn naming(facts: &ClusterFacts<'_>, job: Job) -> String {
    format!("set {} in the inventory, and run {}", job.spec().named_by[0], repairing(facts, job))
}

/// The messages about members without a job that others have, and of which the inventory says nothing.
pub(crate) fn unscheduled(facts: &ClusterFacts<'_>) -> Vec<String> {
    let mut messages = Vec::new();
    for job in Job::ALL.into_iter().filter(|job| !facts.cluster.turns_off(*job)) {
        let members = facts.seen.iter().filter(|(_, seen)| seen.has_member_data() && !differs(seen, job));
        let (with, without): (Vec<_>, Vec<_>) = members.partition(|(_, seen)| seen.has_job(job));
        if !with.is_empty() && !without.is_empty() {
            let hosts = listed(&Vec::from_iter(without.into_iter().map(|(host, _)| *host)));
            let (what, name, next) = (job.spec().noun, &facts.cluster.name, naming(facts, job));
            let state = if job.is_service() { "installed" } else { "scheduled" };
            messages
                .push(format!("no {what} is {state} on {hosts}, unlike on the other hosts of cluster {name}: {next}"));
        }
    }
    messages
}

/// The message about a cluster whose hosts have no backup job.
pub(crate) fn without_backups(cluster: &Cluster) -> String {
    let name = &cluster.name;
    if cluster.turns_off(Job::Backup) {
        format!(
            "cluster {name} has no scheduled backups or drills, because etcd_backup_schedule is false: to have them, give it a schedule"
        )
    } else {
        format!("cluster {name} has no backups: set them up with {}", Playbook::Backup.run().limit(name))
    }
}

/// What a run does about the differences of a host.
pub(crate) fn changes(host: &str, observed: &Observed) -> Vec<Row> {
    observed.job_differences.iter().filter_map(|(job, difference)| change(host, *job, difference)).collect()
}

fn change(host: &str, job: Job, difference: &Difference) -> Option<Row> {
    let (verb, why) = match difference {
        Difference::Missing => ("install", "the host lacks it".to_owned()),
        Difference::Outdated(changes) => ("update", format!("changes in {}", changes.join(", "))),
        Difference::Obsolete => ("remove", "the inventory turns it off".to_owned()),
        Difference::Unlisted(_) | Difference::Blocked { .. } => return None,
    };
    Some(Row::of_job(host, verb, job, why))
}

/// Whether the comparison with the inventory has something to say about a job.
pub(crate) fn differs(observed: &Observed, job: Job) -> bool {
    observed.job_differences.iter().any(|(other, _)| *other == job)
}

/// The code and the cause of a host's refusal that ends any run: a destination for unencrypted copies, or an invalid receiver. As a
/// warning, like other problems of jobs, it would leave a green run without copies or messages.
pub(crate) fn refusing(difference: &Difference) -> Option<(Code, &str)> {
    let Difference::Blocked { cause, code, .. } = difference else { return None };
    code.filter(|code| matches!(code, Code::UnencryptedCopies | Code::InvalidReceiver)).zip(Some(cause))
}

/// Whether the plan warns of a difference that the run leaves. If the host has other changes, their step reports a blocked job.
pub(crate) fn remains(observed: &Observed, _: Job, difference: &Difference) -> bool {
    let is_blocked = matches!(difference, Difference::Blocked { .. }) && refusing(difference).is_none();
    matches!(difference, Difference::Unlisted(_)) || is_blocked && changes("", observed).is_empty()
}

/// A message for each difference that `counts` selects, with all hosts that have it.
pub(crate) fn findings(facts: &ClusterFacts<'_>, counts: impl Fn(&Observed, Job, &Difference) -> bool) -> Vec<String> {
    let found = facts.seen.iter().flat_map(|(host, seen)| {
        let counted = seen.job_differences.iter().filter(|(job, difference)| counts(seen, *job, difference));
        counted.map(|found| (found, *host))
    });
    let message = |((job, difference), hosts): (&(Job, Difference), Vec<&str>)| {
        finding(&repairing(facts, *job), *job, difference, &hosts)
    };
    grouped(found).into_iter().map(message).collect()
}

fn finding(run: &Command, job: Job, difference: &Difference, hosts: &[&str]) -> String {
    let rest = match difference {
        Difference::Missing => format!("is not installed: {run}"),
        Difference::Outdated(changes) => format!("differs from the inventory in {}: {run}", changes.join(", ")),
        Difference::Obsolete => format!("is installed, although the inventory turns it off: {run}"),
        Difference::Unlisted(values) => {
            format!(
                "keeps values that the inventory lacks ({}): add them to it, or the values that you want instead",
                values.join("; ")
            )
        }
        Difference::Blocked { cause, .. } => format!("cannot be installed or updated: {cause}"),
    };
    format!("{} on {} {rest}", job.title(), listed(hosts))
}
