//! The steps of role `etcd_recover`, and the report.

use super::{DataOwner, Delegation, Input, Recovery};
use crate::report::Row;
use crate::steps::{StepList, Task};
use ansible_protocol::{Context, Failure, Outcome};
use etcd_advice::{Findings, Refusal};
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
    /// Start members, which may be enough.
    Start,
    Stop,
    /// The member has to serve before the data of any other one is changed.
    ForceNewCluster,
    RenameData,
    Leave,
    /// Late, so that the alarm remains while any member may have wrong data.
    Disarm,
    FreeSpace,
    Join,
    /// In check mode the member is still in the list, and its data still exists, so role `etcd` would predict something else.
    PredictJoin,
    /// Inspect, and plan the next pass.
    PlanAgain,
    Restore,
    /// Fail with the problems that only the user can solve.
    GiveUp,
}

/// The result of `state=recover`.
#[derive(Serialize)]
struct Planned<'a> {
    steps: Vec<Task<Action>>,
    hosts: BTreeMap<&'a str, Host<'a>>,
    report: Vec<String>,
    remains: String,
    refusals: &'a [Refusal],
    recovery: &'a Recovery,
}

/// Plans `state=recover`.
pub(crate) fn run(asked: &Input, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut recovery = super::plan(asked, findings);
    findings.report()?;
    recovery.leaving = crate::leaving::in_turn(recovery.leaving, context);
    let mut steps = recovery.steps();
    // A plan that compares data is not carried out.
    let repairs = steps.summary(|_| recovery.compare.is_empty());
    recovery.done = [asked.request.done.as_slice(), &repairs].concat();
    if context.check_mode {
        steps.retain(|action| action != Action::Join);
        steps.add_all(Action::PredictJoin, &recovery.join);
    } else if recovery.acts && recovery.passes == 0 {
        steps.add_all(Action::Pause, &asked.request.hosts);
    }
    Ok(Outcome::new(false).with_fields(Planned {
        steps: recovery.tasks(&steps, context.check_mode),
        hosts: recovery.hosts(asked),
        report: recovery.report(asked),
        remains: Refusal::join(&recovery.left),
        refusals: &recovery.left,
        recovery: &recovery,
    }))
}

/// The plan for one host. The role reads only `data`; earlier releases returned the others.
#[derive(Debug, Serialize)]
pub(crate) struct Host<'a> {
    /// Whether the member is started, which may be enough.
    starts: bool,
    /// Whether the host repairs the logins of its cluster.
    repairs_logins: bool,
    /// Whether root's password is reset through the member.
    resets_password: bool,
    /// Whether the member is stopped and disabled.
    stops: bool,
    /// Whether the member is started with force-new-cluster.
    survives: bool,
    /// Whether the data directory is renamed, and the owner of the data.
    moves: bool,
    data: Option<&'a DataOwner>,
    /// Whether the host joins the cluster.
    joins: bool,
}

impl Recovery {
    /// The repairs of this pass.
    pub(super) fn steps(&self) -> StepList<Action> {
        fn delegates(clusters: &[Delegation]) -> Vec<&String> {
            clusters.iter().map(|cluster| &cluster.host).collect()
        }
        // The role goes on if a login is not repaired, or a member does not start.
        let all = [
            (Action::RepairLogins, "try to repair the logins", Vec::from_iter(&self.logins)),
            (Action::ResetPassword, "reset the password of root", Vec::from_iter(&self.reset)),
            (Action::Start, "try to start etcd", Vec::from_iter(&self.start)),
            (Action::Stop, "stop etcd", Vec::from_iter(&self.stop)),
            (Action::ForceNewCluster, "force-new-cluster", Vec::from_iter(&self.alone)),
            (Action::RenameData, "rename the data directory", self.aside.keys().collect()),
            (Action::Disarm, "disarm CORRUPT", delegates(&self.disarm)),
            (Action::FreeSpace, "compact, defragment and disarm NOSPACE", delegates(&self.space)),
            (Action::Join, "join as a new member", Vec::from_iter(&self.join)),
        ];
        let mut steps = StepList::default();
        for (action, what, hosts) in all {
            hosts.into_iter().for_each(|host| _ = steps.add(action, host).changes(what, ""));
        }
        for leaving in &self.leaving {
            steps.add(Action::Leave, &leaving.delegate).rows([Row::new(&leaving.label, "leave the cluster", "")]);
        }
        steps
    }

    /// The repairs, and what follows them: another pass, or the end of the run.
    fn tasks(&self, repairs: &StepList<Action>, check_mode: bool) -> Vec<Task<Action>> {
        if !self.compare.is_empty() {
            return vec![Task::of_run(Action::Compare)];
        }
        let mut tasks = repairs.tasks(check_mode);
        if repairs.is_empty() || check_mode {
            tasks.extend((!self.restore.is_empty()).then(|| Task::of_run(Action::Restore)));
            tasks.extend((!self.left.is_empty()).then(|| Task::of_run(Action::GiveUp)));
        } else {
            tasks.push(Task::of_run(Action::PlanAgain));
        }
        tasks
    }

    fn hosts<'a>(&'a self, asked: &'a Input) -> BTreeMap<&'a str, Host<'a>> {
        let task = |host: &String| Host {
            starts: self.start.contains(host),
            repairs_logins: self.logins.contains(host),
            resets_password: self.reset.contains(host),
            stops: self.stop.contains(host),
            survives: self.alone.contains(host),
            moves: self.aside.contains_key(host),
            data: self.aside.get(host),
            joins: self.join.contains(host),
        };
        asked.request.hosts.iter().map(|host| (host.as_str(), task(host))).collect()
    }

    /// The report before each pass, and after the last one. Problems that only the user can solve are reported at the end.
    fn report(&self, asked: &Input) -> Vec<String> {
        if !self.compare.is_empty() {
            return Vec::new();
        }
        if self.acts || !self.restore.is_empty() {
            let found = self
                .found
                .iter()
                .chain(self.left.iter().map(|left| &left.message))
                .map(|text| format!("found: {text}"));
            return found.chain(self.intends.iter().map(|text| format!("plan: {text}"))).collect();
        }
        let clusters: Vec<&str> = asked.clusters.keys().map(String::as_str).collect();
        let fine = self.left.is_empty().then(|| format!("no problems found in {}", clusters.join(", ")));
        self.done.iter().cloned().chain(fine).collect()
    }
}
