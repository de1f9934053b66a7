//! The steps of a plan. The table of check mode, the summary, and the tasks that a role runs all come from one list of them.
//!
//! Each role has its own enum of actions, `A`, in the order in which a run takes them.

use etcd_errors::{Refusal, grouped};
use etcd_facts::text::with_heading;
use etcd_facts::{Context, Job};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The tags that select steps of backups, monitoring and maintenance.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Tag {
    EtcdBackupConf,
    EtcdBackupRun,
    EtcdList,
    EtcdHistory,
    EtcdFetch,
    EtcdDrill,
    EtcdAutopilot,
    EtcdMetrics,
    EtcdMonitorConf,
    EtcdCompact,
    EtcdDefrag,
    EtcdDisarm,
    EtcdMoveLeader,
    EtcdReboot,
    EtcdStop,
    EtcdStart,
    #[serde(other)]
    Other,
}

/// A step on one host.
#[derive(Clone, Debug)]
pub(crate) struct Step<A> {
    action: A,
    host: String,
    /// The changes that it is known to make. A step without any only inspects, serves another one, or may find nothing to do.
    changes: Vec<Row>,
    /// What takes time in it, and how large that is.
    size: Option<String>,
    /// Why it fails the host.
    refusals: Vec<Refusal>,
}

/// A step for the role, on all hosts that have it.
#[derive(Debug, Serialize)]
pub(crate) struct Task<A> {
    #[serde(flatten)]
    name: Name<A>,
    hosts: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    lines: Vec<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    refusals: BTreeMap<String, Vec<Refusal>>,
}

/// A task prints lines, or takes an action of its role.
#[derive(Debug, Serialize)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(crate) enum Name<A> {
    Show,
    /// Prints only if no host has failed.
    Summarize,
    #[serde(untagged)]
    Action(A),
}

/// A cluster, and the host that queries or changes it.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Delegation {
    pub(crate) cluster: String,
    pub(crate) host: String,
}

/// The steps as a role gets them: its tasks, and the table for people.
#[derive(Debug, Serialize)]
pub(crate) struct RoleSteps<A> {
    steps: Vec<Task<A>>,
    table: Vec<String>,
}

/// The steps of a run.
#[derive(Debug)]
pub(crate) struct StepList<A>(Vec<Step<A>>);

impl<A> Default for StepList<A> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<A> Step<A> {
    /// Adds a change, and its reason.
    pub(crate) fn changes(&mut self, what: impl Into<String>, why: impl Into<String>) -> &mut Self {
        self.rows([Row::new(&self.host, what, why)])
    }

    /// Adds changes that may concern other hosts or members.
    pub(crate) fn rows(&mut self, rows: impl IntoIterator<Item = Row>) -> &mut Self {
        self.changes.extend(rows);
        self
    }

    fn log(&self) {
        self.changes.iter().for_each(|row| tracing::debug!("plan for {}: {} ({})", row.host, row.step, row.why));
        self.refusals.iter().for_each(|refusal| tracing::debug!("refuse {}: {}", self.host, refusal.code));
    }

    /// Has the run print this before the step.
    pub(crate) fn announce(&mut self, size: String) {
        self.size = Some(format!("{} is {size}", self.host));
    }
}

impl<A: Copy + Ord> StepList<A> {
    pub(crate) fn add(&mut self, action: A, host: &str) -> &mut Step<A> {
        let index = self.0.len();
        self.0.push(Step { action, host: host.to_owned(), changes: Vec::new(), size: None, refusals: Vec::new() });
        &mut self.0[index]
    }

    pub(crate) fn add_all<'a>(&mut self, action: A, hosts: impl IntoIterator<Item = &'a String>) {
        hosts.into_iter().for_each(|host| _ = self.add(action, host));
    }

    pub(crate) fn add_due(&mut self, actions: impl IntoIterator<Item = (A, bool)>, host: &str) {
        actions.into_iter().filter(|(_, is_due)| *is_due).for_each(|(action, _)| _ = self.add(action, host));
    }

    /// Adds a step that fails the host, unless there are no refusals.
    pub(crate) fn refuse<'a>(&mut self, action: A, host: &str, refusals: impl Iterator<Item = &'a Refusal>) {
        let refusals: Vec<Refusal> = refusals.cloned().collect();
        if !refusals.is_empty() {
            self.add(action, host).refusals = refusals;
        }
    }

    /// Has one task take the steps of several actions, none of which has rows of its own.
    pub(crate) fn merge(&mut self, into: A, is_part: impl Fn(A) -> bool) {
        for step in Vec::from_iter(self.0.extract_if(.., |step| step.action != into && is_part(step.action))) {
            if !self.has(into, &step.host) {
                self.add(into, &step.host);
            }
        }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (A, &str)> {
        self.0.iter().map(|step| (step.action, step.host.as_str()))
    }

    /// The hosts of the steps whose action matches, in the order in which they were planned.
    pub(crate) fn hosts_with(&self, matches: impl Fn(A) -> bool) -> Vec<String> {
        self.0.iter().filter(|step| matches(step.action)).map(|step| step.host.clone()).collect()
    }

    pub(crate) fn has(&self, action: A, host: &str) -> bool {
        self.iter().any(|step| step == (action, host))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn retain(&mut self, keeps: impl Fn(A) -> bool) {
        self.0.retain(|step| keeps(step.action));
    }

    /// Keeps the selected steps on these hosts, and all steps on the others.
    pub(crate) fn retain_on(&mut self, hosts: &[String], keeps: impl Fn(A) -> bool) {
        self.0.retain(|step| !hosts.contains(&step.host) || keeps(step.action));
    }

    /// The changes, in the order in which they were planned.
    pub(crate) fn rows(&self) -> Vec<Row> {
        self.0.iter().flat_map(|step| step.changes.clone()).collect()
    }

    /// The changes as a table. Empty if there are none.
    pub(crate) fn table(&self) -> Vec<String> {
        table(&self.rows())
    }

    /// A line for each kind of change by the hosts that `counts` selects, in the order of the run.
    pub(crate) fn summary(&self, counts: impl Fn(&String) -> bool) -> Vec<String> {
        self.summary_of(counts, |_| true)
    }

    /// The lines of the summary for the changes that `is_meant` selects.
    pub(crate) fn summary_of(&self, counts: impl Fn(&String) -> bool, is_meant: impl Fn(&Row) -> bool) -> Vec<String> {
        let steps = self.0.iter().filter(|step| counts(&step.host));
        let rows = steps.flat_map(|step| step.changes.iter().map(|row| (step.action, row)));
        let kinds =
            grouped(rows.filter(|(_, row)| is_meant(row)).map(|(action, row)| ((action, &row.step), &*row.host)));
        let line = |((_, what), hosts): (_, Vec<&str>)| format!("done - {what} ({})", etcd_errors::listed(&hosts));
        kinds.into_iter().map(line).collect()
    }

    /// The tasks of the role. Except in check mode, long steps are announced.
    pub(crate) fn tasks(&self, check_mode: bool) -> Vec<Task<A>> {
        let mut tasks = Vec::new();
        for (action, steps) in grouped(self.0.iter().map(|step| (step.action, step))) {
            let sizes = steps.iter().filter_map(|step| step.size.clone()).collect();
            tasks.extend(Task::printing(Name::Show, sizes).filter(|_| !check_mode));
            let mut task = Task::of_run(action);
            for step in steps {
                step.log();
                task.hosts.push(step.host.clone());
                task.refusals.extend((!step.refusals.is_empty()).then(|| (step.host.clone(), step.refusals.clone())));
            }
            tasks.push(task);
        }
        tasks
    }

    /// The tasks of the role, which in check mode begin with the table.
    pub(crate) fn tasks_with_table(&self, check_mode: bool) -> Vec<Task<A>> {
        let table = Task::printing(Name::Show, self.table()).filter(|_| check_mode);
        table.into_iter().chain(self.tasks(check_mode)).collect()
    }

    /// The table and the tasks, which end with the summary and these lines.
    pub(crate) fn for_role(&self, context: &Context, closing: Vec<String>) -> RoleSteps<A> {
        let mut steps = self.tasks_with_table(context.check_mode);
        steps.extend(Task::printing(Name::Summarize, [self.summary(|_| !context.check_mode), closing].concat()));
        RoleSteps { steps, table: self.table() }
    }
}

impl<A> Task<A> {
    /// A step of the run as a whole, such as the next plan.
    pub(crate) fn of_run(action: A) -> Self {
        Self { name: Name::Action(action), hosts: Vec::new(), refusals: BTreeMap::new(), lines: Vec::new() }
    }

    /// `None` without lines.
    pub(crate) fn printing(name: Name<A>, lines: Vec<String>) -> Option<Self> {
        (!lines.is_empty()).then(|| Self { name, hosts: Vec::new(), refusals: BTreeMap::new(), lines })
    }
}

/// A step on a host, and its reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    /// The host.
    pub(crate) host: String,
    /// What is done there.
    pub(crate) step: String,
    /// The reason.
    pub(crate) why: String,
    /// The job that it installs, updates or removes.
    pub(crate) job: Option<Job>,
}

impl Row {
    /// A row with these cells.
    pub(crate) fn new(host: &str, step: impl Into<String>, why: impl Into<String>) -> Self {
        Self { host: host.to_owned(), step: step.into(), why: why.into(), job: None }
    }

    /// A row for a change of a job, such as `install etcd-backup.timer`.
    pub(crate) fn of_job(host: &str, verb: &str, job: Job, why: impl Into<String>) -> Self {
        Self { job: Some(job), ..Self::new(host, format!("{verb} {}", job.unit()), why) }
    }
}

/// Formats the rows as columns with a heading. Empty if there are no rows.
pub(crate) fn table(rows: &[Row]) -> Vec<String> {
    if rows.is_empty() {
        return Vec::new();
    }
    let cells = rows.iter().map(|Row { host, step, why, .. }| vec![host.clone(), step.clone(), why.clone()]);
    with_heading(&["HOST", "STEP", "WHY"], cells)
}
