//! The systemd unit of a member.
//!
//! A member counts as started when it serves, not when its port is open. It is restarted only if it runs with an older
//! configuration, only while all other voters serve, and only after its leadership is transferred. A member that does
//! not serve and that the others do not need is restarted without this check.

/// Units that stop with the member.
mod bound;
/// The state `force_new_cluster`: one start with `force-new-cluster`.
mod force_new_cluster;
/// The state `password_reset`: root's password is set without the current one.
mod password_reset;
/// Predicted results of earlier tasks, in check mode.
mod predicted;
/// The record of the member that serves.
mod record;
/// Restarts one member while the cluster keeps serving.
#[doc(hidden)] // Public for tests/live.
pub mod restart;
/// Starts a member, or restarts it if it does not serve.
#[doc(hidden)] // Public for tests/live.
pub mod start;
/// Stops a member, also after it has left its cluster.
mod stop;
/// The states of a takeover.
mod takeover;
/// A run of etcd with a temporary configuration.
mod transient;
/// The state `upgraded`: another release of etcd.
#[doc(hidden)] // Public for tests/live.
pub mod upgrade;
/// Waits until the member serves, or explains why it does not.
#[doc(hidden)] // Public for tests/live.
pub mod wait;

use ansible_protocol::{Context, Diff, ErrorKind, Failure, Outcome};
use etcd_advice::Playbook;
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::turn::{Asked, Turn};
use etcd_cluster::view::ClusterView;
use etcd_facts::Restart;
use etcd_host::datadir::{self, DataDir};
use etcd_host::running::{self, Files, Started};
use etcd_host::systemd::{self, Unit, systemctl};
use serde::Deserialize;
use start::{QuorumRole, Request};
use std::path::PathBuf;
use wait::Run;

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum State {
    Started,
    Restarted,
    Stopped,
    #[serde(alias = "alone")]
    ForceNewCluster,
    Upgraded,
    PasswordReset,
    TakeoverPrepared,
    TakenOver,
    TakeoverSettled,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum RestartWhen {
    Needed,
    Always,
}

/// The options.
#[derive(Debug, Deserialize)]
pub struct Params {
    #[serde(flatten)]
    connection: Connection,
    name: String,
    binary: String,
    /// The host's name in messages.
    host: String,
    state: State,
    restart_when: RestartWhen,
    enabled: bool,
    wait: bool,
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    config_file: PathBuf,
    ca_file: PathBuf,
    runtime_dir: PathBuf,
    force: bool,
    kill: bool,
    predicted: Vec<predicted::Written>,
    /// The release of etcd for the state `upgraded`, and where it is.
    version: Option<String>,
    release_dir: PathBuf,
    bin_dir: PathBuf,
    /// Whether that release needs data without content of the v2 store.
    check_v2_store: bool,
    delete_v2_store: bool,
    downgrade: bool,
}

impl Params {
    fn files(&self) -> Files {
        Files {
            config_file: self.config_file.clone(),
            ca_file: self.ca_file.clone(),
            runtime_dir: self.runtime_dir.clone(),
        }
    }

    /// The configuration of the running process.
    fn started(&self) -> Started {
        Started::read(&self.files())
    }

    /// The client URLs of the host's own member: the configured one, and those that it was started with.
    fn own_urls(&self) -> Vec<String> {
        self.connection.endpoints.iter().take(1).cloned().chain(self.started().client_urls).collect()
    }

    /// A session whose endpoints include the URLs that this member was started with.
    #[doc(hidden)] // Public for tests/live.
    pub fn session(&self) -> Result<Session, Failure> {
        Ok(Session::new(&self.connection)?.beside(&self.started().client_urls))
    }
}

/// The current state of the unit, and the steps to apply.
struct Plan {
    unit: Unit,
    pending: Vec<String>,
    steps: Vec<Step>,
    quorum_role: QuorumRole,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Enable,
    Disable,
    Start,
    Restart,
    /// A restart of a member that does not serve.
    RestartNotServing,
    Stop,
    Reset,
    ForceNewCluster,
    Unmark,
    Note,
}

impl Step {
    fn verb(self) -> &'static str {
        match self {
            Self::Enable => "enable",
            Self::Disable => "disable",
            Self::Start => "start",
            Self::Restart | Self::RestartNotServing => "restart",
            Self::Stop => "stop",
            Self::Reset => "reset",
            Self::ForceNewCluster => "alone",
            Self::Unmark => "unmark",
            Self::Note => "note",
        }
    }
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    if matches!(params.state, State::TakeoverPrepared | State::TakenOver | State::TakeoverSettled) {
        return takeover::run(&params, context);
    }
    let mut unit = systemd::show(&params.name)?;
    if context.check_mode && params.predicted.iter().any(predicted::Written::stops) {
        unit.active_state = "inactive".into();
        unit.main_pid = 0;
    }
    // systemd may not have read the newest unit file yet, or the unit may have been unmasked.
    if !context.check_mode && (unit.need_daemon_reload || unit.load_state != "loaded") {
        systemctl(&["daemon-reload"])?;
        unit = systemd::show(&params.name)?;
    }
    if params.state == State::Upgraded {
        return change_release(&params, context);
    }
    converge(&params, unit, context)
}

/// After a failure, the member may serve too, with its former release.
fn change_release(params: &Params, context: &Context) -> Result<Outcome, Failure> {
    let result = block_on(upgrade::run(params, &upgrade::Systemd(params), context));
    let serves = result.is_ok() && params.wait || systemd::show(&params.name).is_ok_and(|unit| unit.is_active());
    let warning = if serves && !context.check_mode { bound::resume(&params.name) } else { None };
    let mut outcome = result?;
    outcome.warnings.extend(warning);
    Ok(outcome)
}

/// Brings the unit to the desired state.
#[doc(hidden)] // Public for tests/live.
pub fn converge(params: &Params, unit: Unit, context: &Context) -> Result<Outcome, Failure> {
    if params.state == State::ForceNewCluster {
        return force_new_cluster::run(params, &unit, context);
    }
    if params.state == State::PasswordReset {
        return password_reset::run(params, &unit, context);
    }
    let plan = block_on(plan(params, unit, context))?;
    let outcome = plan.outcome();
    // A process may still run after its unit file was removed.
    let only_to_stop = params.state == State::Stopped && !plan.steps.is_empty();
    if plan.unit.load_state != "loaded" && !only_to_stop {
        return missing_unit(params, &plan, context, outcome);
    }
    block_on(carry_out(params, plan, context, outcome))
}

impl Plan {
    /// The result of the plan.
    fn outcome(&self) -> Outcome {
        let mut outcome = Outcome::new(!self.steps.is_empty());
        outcome.diff.extend(diff(self));
        outcome
            .with("actions", self.steps.iter().map(|step| step.verb()).collect::<Vec<_>>())
            .with_fields(self.restart(false))
    }

    /// What decides about restarts, once this is carried out.
    fn restart(&self, is_leader: bool) -> Restart {
        Restart { restart_needed: if self.restarts() { vec![] } else { self.pending.clone() }, is_leader }
    }

    fn has(&self, step: Step) -> bool {
        self.steps.contains(&step)
    }

    fn restarts(&self) -> bool {
        self.has(Step::Restart) || self.has(Step::RestartNotServing)
    }

    /// Whether a member that does not serve is restarted while the others serve.
    fn takes_turn(&self) -> bool {
        self.has(Step::RestartNotServing) && self.quorum_role == QuorumRole::Dispensable
    }

    fn starts(&self) -> bool {
        self.has(Step::Start) || self.restarts()
    }
}

/// Plans the steps. It compares the configuration files with those that the process was started with, and if they
/// differ, checks whether the member has a leader.
async fn plan(params: &Params, unit: Unit, context: &Context) -> Result<Plan, Failure> {
    let mut pending = running::pending(&params.files(), &unit);
    if context.check_mode && unit.is_running() {
        let more: Vec<String> = params.predicted.iter().flat_map(|written| written.pending(&unit)).collect();
        pending.extend(more.into_iter().filter(|key| !pending.contains(key)).collect::<Vec<_>>());
    }
    if params.state == State::Stopped {
        let steps = stop::steps(params.enabled, params.force, &unit);
        return Ok(Plan { unit, pending, steps, quorum_role: QuorumRole::Needed });
    }
    let quorum_role = if pending.is_empty() || !unit.is_running() {
        QuorumRole::Needed
    } else {
        start::quorum_role(params, &unit, &params.session()?).await?
    };
    let request = Request {
        restarts: params.state == State::Restarted,
        always: params.restart_when == RestartWhen::Always,
        enabled: params.enabled,
    };
    let mut steps = start::steps(request, &unit, !pending.is_empty(), quorum_role);
    // Once the member serves, the mark of force-new-cluster is no longer needed.
    steps.extend((params.wait && datadir::is_marked_force_new_cluster(&params.data_dir)).then_some(Step::Unmark));
    steps.extend((params.wait && record::is_due(params, &unit)).then_some(Step::Note));
    Ok(Plan { unit, pending, steps, quorum_role })
}

fn diff(plan: &Plan) -> Option<Diff> {
    if plan.steps.is_empty() {
        return None;
    }
    let running = |yes: bool| if yes { "running" } else { "stopped" };
    let enabled = |yes: bool| if yes { "enabled" } else { "disabled" };
    let now = (plan.unit.is_running(), plan.unit.is_enabled());
    let mut then = now;
    let mut remark = String::new();
    for step in &plan.steps {
        match step {
            Step::Enable => then.1 = true,
            Step::Disable => then.1 = false,
            Step::Start => then.0 = true,
            Step::Stop => then.0 = false,
            Step::Reset => remark = "no longer failed\n".into(),
            Step::ForceNewCluster | Step::Unmark | Step::Note => {}
            Step::Restart | Step::RestartNotServing if plan.pending.is_empty() => remark = "restarted\n".into(),
            Step::Restart | Step::RestartNotServing => remark = format!("restarted for: {}\n", plan.pending.join(", ")),
        }
    }
    let text = |state: (bool, bool)| format!("{}, {}\n", running(state.0), enabled(state.1));
    Some(Diff::of(plan.unit.name.clone(), text(now), text(then) + &remark))
}

/// Fails because the unit is missing, unless in check mode an earlier task would write it.
fn missing_unit(params: &Params, plan: &Plan, context: &Context, outcome: Outcome) -> Result<Outcome, Failure> {
    if params.state == State::Stopped {
        return Ok(Outcome::new(false).with("actions", Vec::<String>::new()).with_fields(Restart::default()));
    }
    if context.check_mode && plan.unit.load_state == "not-found" {
        return Ok(outcome);
    }
    let msg = format!(
        "cannot start the unit {}: systemd reports it as {}; write it with {write}, or unmask it",
        plan.unit.name,
        plan.unit.load_state,
        write = Playbook::Etcd.run().tag("etcd_conf")
    );
    Err(Failure::new(ErrorKind::Io, msg))
}

async fn carry_out(
    params: &Params,
    mut plan: Plan,
    context: &Context,
    mut outcome: Outcome,
) -> Result<Outcome, Failure> {
    if params.state == State::Stopped {
        outcome.warnings.extend(stop::carry_out(params, &plan, context, &mut systemctl).await?);
        return Ok(outcome);
    }
    if context.check_mode {
        // Check mode refuses what a real run would refuse.
        if plan.has(Step::Restart) {
            restart::guard(params, &params.session()?).await?;
        }
        return Ok(outcome);
    }
    let mut session = params.session()?;
    let mut turn = None;
    if plan.takes_turn() {
        let asked = restart::take_turn(params, "restart", &mut session).await?;
        // The cluster may have changed during the wait: this member may serve now, or another one may be down.
        plan = Box::pin(self::plan(params, systemd::show(&params.name)?, context)).await?;
        outcome = plan.outcome();
        turn = match asked {
            Asked::Mine(turn) if plan.takes_turn() => Some(turn),
            Asked::Untaken { reason, serves: false } if plan.takes_turn() => return Err(reason),
            Asked::Mine(_) | Asked::Untaken { .. } => None,
        };
    }
    // When this is dropped, at the end of the function, other runs can take a member down.
    let guarded =
        if plan.has(Step::Restart) { Some(restart::prepare(params, "restart", &mut session).await?) } else { None };
    if let Some(guarded) = &guarded {
        // Another run may have restarted it while this one waited.
        plan = Box::pin(self::plan(params, systemd::show(&params.name)?, context)).await?;
        outcome = plan.outcome();
        outcome.warnings.extend(guarded.warnings.iter().cloned());
    }
    if plan.has(Step::Enable) {
        systemctl(&["enable", "--quiet", &params.name])?;
    }
    if plan.has(Step::Start) || plan.has(Step::RestartNotServing) {
        turn.as_ref().map_or(Ok(()), Turn::proved)?;
        start::start(params, &plan.unit).await?;
    }
    if let (Some(guarded), true) = (&guarded, plan.has(Step::Restart)) {
        outcome.warnings.extend(restart::restart(&plan.unit, &session, guarded).await?);
    }
    if !params.wait {
        return Ok(outcome);
    }
    let (view, id) = until_serving(params, &plan, &session).await?;
    if plan.has(Step::Unmark) {
        datadir::unmark_force_new_cluster(&params.data_dir)
            .map_err(|error| Failure::io(format!("unmark {}", params.data_dir.display()), error))?;
    }
    upgrade::finish(params, view.member(id));
    outcome.warnings.extend(record::write(params));
    outcome.warnings.extend(bound::resume(&params.name));
    Ok(outcome
        .with("member", view.member_facts(id))
        .with_fields(plan.restart(view.leader == Some(id)))
        .with("cluster_id", etcd_cluster::hex(view.id)))
}

/// Waits until the member serves. If a process that was started before this call exits, it may have read an old
/// configuration, so the member is started once more.
async fn until_serving(params: &Params, plan: &Plan, session: &Session) -> Result<(ClusterView, u64), Failure> {
    let state = || systemd::show(&params.name);
    let before = plan.unit.invocation_id.as_str();
    if plan.starts() {
        return wait::until_serving(params, session, Run::Replaced(before), &state).await.map_err(wait::Trouble::into);
    }
    let run = if plan.unit.is_active() { Run::Any } else { Run::Earlier(before) };
    match wait::until_serving(params, session, run, &state).await {
        Err(wait::Trouble::EarlierRunEnded(unit)) => {
            start::start(params, &unit).await?;
            wait::until_serving(params, session, Run::Replaced(&unit.invocation_id), &state)
                .await
                .map_err(wait::Trouble::into)
        }
        result => result.map_err(|trouble| held_back(plan, trouble.into())),
    }
}

/// Explains why a member that does not serve was not restarted, although it runs with an older configuration.
fn held_back(plan: &Plan, failure: Failure) -> Failure {
    if plan.pending.is_empty() || failure.kind == ErrorKind::Auth {
        return failure;
    }
    let msg = format!(
        "{}; it has not applied {} yet, but is not restarted automatically, because others may need it for their quorum; to \
         restart it anyway: -e etcd_force=restart",
        failure.msg,
        plan.pending.join(", ")
    );
    Failure { msg, ..failure }
}

/// The ID of the member whose data the host has.
fn own_id(params: &Params) -> Option<u64> {
    match datadir::observe(&params.data_dir, params.wal_dir.as_deref()) {
        DataDir::Member(identity) => Some(identity.member_id),
        DataDir::Absent | DataDir::Unreadable { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn unit(active: bool, enabled: bool) -> Unit {
        Unit {
            active_state: if active { "active" } else { "inactive" }.into(),
            unit_file_state: if enabled { "enabled" } else { "disabled" }.into(),
            main_pid: u32::from(active),
            ..Unit::default()
        }
    }

    fn after(unit: &Unit, steps: &[Step]) -> Unit {
        let mut state = (unit.is_running(), unit.is_enabled());
        for step in steps {
            match step {
                Step::Enable => state.1 = true,
                Step::Disable => state.1 = false,
                Step::Start | Step::Restart | Step::RestartNotServing => state.0 = true,
                Step::Stop => state.0 = false,
                Step::Reset | Step::ForceNewCluster | Step::Unmark | Step::Note => {}
            }
        }
        self::unit(state.0, state.1)
    }

    proptest! {
        /// The steps reach the desired state, and a second plan is empty.
        #[test]
        fn steps_reach_the_state(active: bool, enabled: bool, want_enabled: bool, pending: bool, pick in 0..3usize) {
            let state = [State::Started, State::Restarted, State::Stopped][pick];
            let before = unit(active, enabled);
            let steps = |unit: &Unit, pending| match state {
                State::Stopped => stop::steps(want_enabled, false, unit),
                _ => {
                    let request = Request { restarts: state == State::Restarted, always: false, enabled: want_enabled };
                    start::steps(request, unit, pending, QuorumRole::Needed)
                }
            };
            let planned = steps(&before, pending && active);
            let after = after(&before, &planned);
            prop_assert_eq!(after.is_running(), state != State::Stopped);
            prop_assert_eq!(steps(&after, false), vec![]);
            // A running member is never restarted by `started`, or without a reason.
            if state == State::Started || !pending {
                prop_assert!(!planned.contains(&Step::Restart));
            }
        }
    }

    #[test]
    fn the_diff_names_the_reason_for_a_restart() {
        let plan = Plan {
            unit: unit(true, true),
            pending: vec!["log-level".into()],
            steps: vec![Step::Restart],
            quorum_role: QuorumRole::Needed,
        };
        let diff = diff(&plan).unwrap();
        assert_eq!(
            (diff.before.as_str(), diff.after.as_str()),
            ("running, enabled\n", "running, enabled\nrestarted for: log-level\n")
        );
    }

    #[test]
    fn own_id_is_unknown_without_data() {
        let params = serde_json::json!({
            "endpoints": [], "timeout": 1, "dial_timeout": 1, "name": "x", "binary": "etcd", "host": "x", "state": "started", "restart_when": "needed",
            "enabled": true, "data_dir": "/nonexistent", "wal_dir": null, "config_file": "/x", "ca_file": "/x", "runtime_dir": "/x",
            "force": false, "kill": false, "predicted": [], "wait": true, "release_dir": "/x", "bin_dir": "/x",
            "check_v2_store": false, "delete_v2_store": false, "downgrade": false,
        });
        assert_eq!(own_id(&serde_json::from_value(params).unwrap()), None);
    }
}
