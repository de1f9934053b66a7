//! The differences of jobs that hosts have reported, as the steps and refusals of a run, and as findings.

use crate::answers::Answers;
use crate::hosts::paths;
use crate::observed::{Observed, read};
use crate::report::Row;
use crate::start::Action;
use crate::steps::{Name, StepList, Task};
use ansible_protocol::{Context, Failure, Outcome, listed};
use etcd_advice::{Code, Command, Findings, Playbook, Refusal};
use etcd_facts::{Cluster, Difference, Job, JobRole, Member, Part};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The parameters of `state=jobs`.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: Answers,
}

/// Plans the run of a job's own role. Each host has the step, because that also shows that the job works.
pub(crate) fn run(request: &Request, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut steps = StepList::default();
    for cluster in request.clusters.values() {
        let observed = read(cluster, &request.observed, findings);
        let mut blocked: BTreeMap<(Code, &str), Vec<&str>> = BTreeMap::new();
        for (member, facts) in
            cluster.members.iter().filter_map(|member| Some((member, observed.get(member.host.as_str())?)))
        {
            steps.add(Action::ApplyJobs, &member.host).rows(changes(&member.host, facts));
            for (job, difference) in &facts.job_differences {
                let Difference::Blocked { cause, code } = difference else { continue };
                match unwritable(member, facts, *job) {
                    refusals if refusals.is_empty() => {
                        blocked.entry((named(code.as_deref()), cause)).or_default().push(&member.host);
                    }
                    refusals => findings.problems.extend(refusals),
                }
            }
        }
        for ((code, cause), hosts) in blocked {
            findings.problems.push(Refusal::new(code, hosts.join(","), format!("{}: {cause}", listed(&hosts))));
        }
    }
    findings.report()?;
    let mut tasks = steps.tasks_with_table(context.check_mode);
    tasks.extend(Task::printing(Name::Summarize, steps.summary(|_| !context.check_mode)));
    Ok(Outcome::new(false).with("steps", tasks).with("table", steps.table()))
}

fn unwritable(member: &Member, observed: &Observed, job: Job) -> Vec<Refusal> {
    paths::unwritable(member, observed, &[Part::Job(job), Part::Program])
}

fn named(code: Option<&str>) -> Code {
    let mut all = Code::SECTIONS.iter().flat_map(|(_, codes)| *codes);
    all.find(|known| Some(known.to_string().as_str()) == code).copied().unwrap_or(Code::InvalidVariable)
}

/// The command of the job's own role that installs it.
pub(crate) fn installing(cluster: &Cluster, job: Job) -> Command {
    let (playbook, tag) = match job.spec().role {
        JobRole::Backup => (Playbook::Backup, "etcd_backup_conf"),
        JobRole::Maintain => (Playbook::Maintain, "etcd_maintain_conf"),
        JobRole::Monitor => (Playbook::Monitor, "etcd_metrics"),
    };
    playbook.run().limit(&cluster.name).tag(tag)
}

/// What a run does about the differences of a host.
pub(crate) fn changes(host: &str, observed: &Observed) -> Vec<Row> {
    observed.job_differences.iter().filter_map(|(job, difference)| change(host, *job, difference)).collect()
}

fn change(host: &str, job: Job, difference: &Difference) -> Option<Row> {
    let (verb, why) = match difference {
        Difference::Missing => ("install", "the inventory asks for it".to_owned()),
        Difference::Outdated(changes) => ("update", format!("changes in {}", changes.join(", "))),
        Difference::Obsolete => ("remove", "the inventory turns it off".to_owned()),
        Difference::Unlisted(_) | Difference::Blocked { .. } => return None,
    };
    Some(Row::new(host, format!("{verb} {}", job.timer()), why))
}

/// Whether the comparison with the inventory has something to say about a job.
pub(crate) fn differs(observed: &Observed, job: Job) -> bool {
    observed.job_differences.iter().any(|(other, _)| *other == job)
}

/// Whether a run leaves this difference.
pub(crate) fn remains(difference: &Difference) -> bool {
    matches!(difference, Difference::Unlisted(_) | Difference::Blocked { .. })
}

/// A message for each difference that `counts` selects, with all hosts that have it.
pub(crate) fn findings(
    cluster: &Cluster,
    observed: &BTreeMap<&str, Observed>,
    counts: impl Fn(&Observed, &Difference) -> bool,
) -> Vec<String> {
    let mut grouped: BTreeMap<&(Job, Difference), Vec<&str>> = BTreeMap::new();
    for (host, facts) in observed {
        for found in facts.job_differences.iter().filter(|(_, difference)| counts(facts, difference)) {
            grouped.entry(found).or_default().push(host);
        }
    }
    let is_managed = !observed.values().any(|facts| facts.host.has_other_installer());
    grouped
        .into_iter()
        .map(|((job, difference), hosts)| finding(cluster, is_managed, *job, difference, &hosts))
        .collect()
}

fn finding(cluster: &Cluster, is_managed: bool, job: Job, difference: &Difference, hosts: &[&str]) -> String {
    let own = installing(cluster, job);
    let run = if is_managed { Playbook::Etcd.run().limit(&cluster.name).tag("etcd_jobs") } else { own.clone() };
    let rest = match difference {
        Difference::Missing => format!("is not installed, although the inventory asks for it: {run}"),
        Difference::Outdated(changes) => format!("differs from the inventory in {}: {run}", changes.join(", ")),
        Difference::Obsolete => format!("is installed, although the inventory turns it off: {run}"),
        Difference::Unlisted(values) => {
            format!(
                "keeps values that the inventory lacks ({}): add them to it, or apply the defaults: {own}",
                values.join("; ")
            )
        }
        Difference::Blocked { cause, .. } => format!("cannot be installed or updated: {cause}"),
    };
    format!("the scheduled {} on {} {rest}", job.spec().noun, listed(hosts))
}
