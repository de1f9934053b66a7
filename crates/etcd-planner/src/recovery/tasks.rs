//! The steps of role `etcd_recover`, and the report.

use super::{DataOwner, Recovery, Request, released};
use crate::kubernetes::Release;
use crate::report::Row;
use crate::steps::Task;
use ansible_protocol::{Context, Failure, Outcome};
use etcd_advice::{Findings, Refusal};
use itertools::Itertools;
use serde::Serialize;
use std::collections::BTreeMap;

/// What a step does, in the order in which a pass does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Compare the members' data, which may differ even if all serve, and plan with the result.
    Compare,
    /// Before the first change of the run.
    Pause,
    RepairLogins,
    ResetPassword,
    /// Before the API servers start, because nothing would show an interrupted run that it is still due afterwards.
    RestartKubelets,
    StartControlPlane,
    AwaitApiServers,
    /// Give a static pod's host the programs of `etcd_archive`.
    UnpackPrograms {
        release: Release,
    },
    /// Start members, which may be enough.
    Start,
    StopControlPlane,
    Stop,
    /// The member has to serve before the data of any other one is changed.
    ForceNewCluster,
    RenameData,
    Leave,
    /// Late, so that the alarm remains while any member may have wrong data.
    Disarm,
    FreeSpace,
    Join,
    JoinPods,
    /// In check mode the member is still in the list, and its data still exists, so role `etcd` would predict something else.
    PredictJoin,
    /// Inspect, and plan the next pass.
    PlanAgain,
    Restore,
    /// Fail with the problems that only the user can solve.
    GiveUp,
}

impl Action {
    fn joins(self) -> bool {
        matches!(self, Self::Join | Self::JoinPods)
    }
}

/// The result of `state=recover`.
#[derive(Serialize)]
pub(super) struct Planned<'a> {
    steps: Vec<Task<Action>>,
    hosts: BTreeMap<&'a str, Host<'a>>,
    report: Vec<String>,
    remains: String,
    refusals: &'a [Refusal],
    pub(super) recovery: &'a Recovery,
}

/// Plans `state=recover`.
pub(crate) fn run(asked: &Request, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut recovery = super::plan(asked, findings);
    findings.report()?;
    recovery.leaving = crate::leaving::in_turn(recovery.leaving, context);
    let steps = &mut recovery.steps;
    for leaving in &recovery.leaving {
        steps.add(Action::Leave, &leaving.delegate).rows([Row::new(&leaving.label, "leave the cluster", "")]);
    }
    // A plan that compares data is not carried out.
    let repairs = steps.summary(|_| recovery.compare.is_empty());
    recovery.done = [asked.done.as_slice(), &repairs].concat();
    if context.check_mode {
        let joining = steps.iter().filter(|(action, _)| action.joins());
        let joining: Vec<String> = joining.map(|(_, host)| host.to_owned()).collect();
        steps.retain(|action| !action.joins());
        steps.add_all(Action::PredictJoin, &joining);
    } else if !steps.is_empty() && recovery.passes == 0 {
        steps.add_all(Action::Pause, &asked.hosts);
    }
    let hosts = &asked.hosts;
    let planned = Planned {
        steps: recovery.tasks(context.check_mode),
        hosts: hosts.iter().map(|host| (host.as_str(), Host { data: recovery.aside.get(host) })).collect(),
        report: recovery.report(asked),
        remains: Refusal::join(&recovery.left),
        refusals: &recovery.left,
        recovery: &recovery,
    };
    Ok(Outcome::new(false).with_fields(released::result(&planned, hosts)))
}

/// The plan for one host.
#[derive(Debug, Serialize)]
struct Host<'a> {
    /// The owner of the data that is renamed.
    data: Option<&'a DataOwner>,
}

impl Recovery {
    /// Adds a repair, unless the host has it already.
    pub(super) fn add(&mut self, action: Action, host: &str, what: &str) {
        if !self.steps.has(action, host) {
            self.steps.add(action, host).changes(what, "");
        }
    }

    /// The role goes on if the member does not start.
    pub(super) fn start(&mut self, host: &str) {
        self.add(Action::Start, host, "try to start etcd");
    }

    pub(super) fn stop(&mut self, host: &str) {
        self.add(Action::Stop, host, "stop etcd");
    }

    /// The repairs, and what follows them: another pass, or the end of the run.
    fn tasks(&self, check_mode: bool) -> Vec<Task<Action>> {
        if !self.compare.is_empty() {
            return vec![Task::of_run(Action::Compare)];
        }
        let mut tasks = self.steps.tasks(check_mode);
        if self.steps.is_empty() || check_mode {
            tasks.extend((!self.restore.is_empty()).then(|| Task::of_run(Action::Restore)));
            tasks.extend((!self.left.is_empty()).then(|| Task::of_run(Action::GiveUp)));
        } else {
            tasks.push(Task::of_run(Action::PlanAgain));
        }
        tasks
    }

    /// The report before each pass, and after the last one. Problems that only the user can solve are reported at the end.
    fn report(&self, asked: &Request) -> Vec<String> {
        if !self.compare.is_empty() {
            return Vec::new();
        }
        if !self.steps.is_empty() || !self.restore.is_empty() {
            let found = self
                .found
                .iter()
                .chain(self.left.iter().map(|left| &left.message))
                .map(|text| format!("found: {text}"));
            return found.chain(self.intends.iter().map(|text| format!("plan: {text}"))).collect();
        }
        let clusters = asked.clusters.keys().join(", ");
        let fine = self.left.is_empty().then(|| format!("no problems found in {clusters}"));
        self.done.iter().cloned().chain(fine).collect()
    }
}
