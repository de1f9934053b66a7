//! The steps of a plan. The table of check mode, the summary, and the tasks that a role runs all come from one list of them.

use crate::report::{self, Row};
use serde::Serialize;
use std::collections::BTreeMap;

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(crate) enum Action {
    /// Print lines.
    Show,
    /// Check whether the hosts of new members are ready for etcd.
    Preflight,
    /// Check that the CA key can be decrypted.
    DecryptCaKey,
    /// Remove the existing cluster.
    Clean,
    /// Stop and disable other instances of etcd.
    StopForeign,
    /// Query the clusters, also from members that are not in the run.
    Inspect,
    InspectOthers,
    /// Plan with the results, and carry that plan out.
    PlanAgain,
    /// Rename the data of a member that was removed from its cluster.
    RenameStaleData,
    /// Wait until applications know an endpoint that remains.
    KeepConsumers,
    /// Change users, roles and permissions of a running cluster. It comes before any file, so a wrong password changes nothing.
    Authenticate,
    /// Write a new root password to members that the run does not configure.
    WritePassword,
    InstallPackages,
    InstallArchive,
    /// Write all files, or only those that a tag names.
    Configure,
    WriteDirectories,
    /// The CA stays on the controller, and each key on its host.
    RequestCertificate,
    CreateCa,
    RenewCa,
    InstallCertificate,
    /// Require the peer name, once all certificates have it.
    RestrictPeers,
    /// Start without waiting: the first member of a new cluster, and then all others if there are more hosts than forks.
    StartFirst,
    StartAll,
    /// Start members, and wait until they serve.
    Start,
    /// Plan the restarts of members that run with older files, and carry them out.
    PlanRestarts,
    /// At most one member of each cluster is in a wave.
    Restart {
        wave: usize,
    },
    /// Configure the members of a new cluster as those of an existing one.
    FinishBootstrap,
    /// Like `Authenticate` and `WritePassword`, for a cluster that this run has started.
    #[serde(rename = "authenticate")]
    AuthenticateStarted,
    #[serde(rename = "write_password")]
    WritePasswordStarted,
    /// Change the peer URL of the only member.
    MoveMember,
    /// Disarm `NOSPACE`.
    Disarm,
    /// Report a change that check mode cannot try, because it needs the new configuration.
    Predict,
    Join {
        wave: usize,
    },
    /// Configure members that have joined like all others.
    #[serde(rename = "finish_bootstrap")]
    FinishJoin,
    /// List new members in the files of members that are not in the run.
    UpdateOthers,
    /// Write scrape targets.
    Register,
    RefreshConsumers,
    /// Print the result.
    Summarize,
}

/// A step on one host.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    action: Action,
    host: String,
    /// The changes that it is known to make. A step without any only inspects, serves another one, or may find nothing to do.
    changes: Vec<Row>,
    /// What takes time in it, and how large that is.
    size: Option<String>,
}

/// A step for the role, on all hosts that have it.
#[derive(Debug, Serialize)]
pub(crate) struct Task {
    #[serde(flatten)]
    action: Action,
    hosts: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    lines: Vec<String>,
}

/// The steps of a run.
#[derive(Debug, Default)]
pub(crate) struct StepList(Vec<Step>);

impl Step {
    /// Adds a change, and its reason.
    pub(crate) fn changes(&mut self, what: impl Into<String>, why: impl Into<String>) -> &mut Self {
        self.changes.push(Row::new(&self.host, what, why));
        self
    }

    /// Has the run print this before the step.
    pub(crate) fn announce(&mut self, size: String) {
        self.size = Some(format!("{} is {size}", self.host));
    }
}

impl StepList {
    pub(crate) fn add(&mut self, action: Action, host: &str) -> &mut Step {
        let index = self.0.len();
        self.0.push(Step { action, host: host.to_owned(), changes: Vec::new(), size: None });
        &mut self.0[index]
    }

    pub(crate) fn has(&self, action: Action, host: &str) -> bool {
        self.0.iter().any(|step| step.action == action && step.host == host)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn retain(&mut self, keeps: impl Fn(Action) -> bool) {
        self.0.retain(|step| keeps(step.action));
    }

    /// The changes as a table. Empty if there are none.
    pub(crate) fn table(&self) -> Vec<String> {
        report::table(&self.0.iter().flat_map(|step| step.changes.clone()).collect::<Vec<_>>())
    }

    /// A line for each kind of change on these hosts, in the order of the run.
    pub(crate) fn summary(&self, hosts: &[String]) -> Vec<String> {
        let mut kinds: BTreeMap<(Action, &str), Vec<&str>> = BTreeMap::new();
        for step in self.0.iter().filter(|step| hosts.contains(&step.host)) {
            for change in &step.changes {
                kinds.entry((step.action, &change.step)).or_default().push(&step.host);
            }
        }
        kinds.into_iter().map(|((_, what), hosts)| format!("{what} ({})", ansible_protocol::listed(&hosts))).collect()
    }

    /// The tasks of the role. Check mode begins with the table. Other runs announce long steps.
    pub(crate) fn tasks(&self, check_mode: bool) -> Vec<Task> {
        let mut grouped: BTreeMap<Action, Vec<&Step>> = BTreeMap::new();
        for step in &self.0 {
            grouped.entry(step.action).or_default().push(step);
        }
        let mut tasks = Vec::from_iter(Task::printing(Action::Show, self.table()).filter(|_| check_mode));
        for (action, steps) in grouped {
            let sizes = steps.iter().filter_map(|step| step.size.clone()).collect();
            tasks.extend(Task::printing(Action::Show, sizes).filter(|_| !check_mode));
            tasks.push(Task { action, hosts: steps.iter().map(|step| step.host.clone()).collect(), lines: Vec::new() });
        }
        tasks
    }
}

impl Task {
    /// `None` without lines.
    pub(crate) fn printing(action: Action, lines: Vec<String>) -> Option<Self> {
        (!lines.is_empty()).then(|| Self { action, hosts: Vec::new(), lines })
    }
}
