//! Starts and stops a member through its supervisor, without risk for its cluster.
//!
//! A member counts as started when it serves, not when its port is open. It is restarted only if it runs with an older
//! configuration, only while all other voters serve, and only after its leadership is transferred. A member that does
//! not serve and that the others do not need is restarted without this check.

/// Carries a plan out.
mod apply;
/// The state `force_new_cluster`: one start with `force-new-cluster`.
mod force_new_cluster;
/// What precedes a stop.
#[doc(hidden)] // Public for tests/live.
pub mod guard;
/// The first start of a member whose settings are fixed.
mod join;
/// The host's own member.
mod local;
/// The options.
mod params;
/// The state `password_reset`: root's password is set without the current one.
mod password_reset;
/// The plan of the states `started`, `restarted` and `stopped`.
mod plan;
/// Predicted results of earlier tasks, in check mode.
mod predicted;
/// Whether the quorum depends on a member.
#[doc(hidden)] // Public for tests/live.
pub mod quorum;
/// The reboot of its host.
pub mod reboot;
/// The record of the member that serves.
mod record;
/// The result.
mod report;
/// The steps of a plan.
mod step;
/// The states of a takeover.
mod takeover;
/// A run of etcd with a temporary configuration.
mod transient;
/// The state `upgraded`: another release of etcd.
mod upgrade;
/// Waits until the member serves, or explains why it does not.
#[doc(hidden)] // Public for tests/live.
pub mod wait;

pub use local::LocalMember;
pub use params::ServiceParams;
pub use report::ServiceReport;

use etcd_cluster::block_on;
use etcd_errors::{Failure, Fault, Playbook};
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::{ProcessPhase, SupervisedState, Supervisor};
use etcd_host::{mask, unit_file};
use etcd_local::datadir::DataDir;
use etcd_os::systemd::Unit;
use params::Desired;
use plan::{Plan, plan};
use std::path::Path;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: ServiceParams, context: &Context) -> Result<Outcome<ServiceReport>, Failure> {
    let supervisor = if params.keep_unit {
        etcd_host::supervisor::of_data(&params.data_dir)
    } else {
        etcd_host::supervisor::select(&params.name, Some(&params.data_dir))
    };
    // Our unit has replaced that of a package, or the member is removed.
    let is_removed = matches!(params.state, Desired::Stopped) && !params.enabled;
    if !context.check_mode
        && supervisor.unit().trim_end_matches(".service") == "etcd"
        && (is_removed || Path::new(unit_file::PATH).is_file())
    {
        mask::remove()?;
    }
    converge(&params, supervisor.as_ref(), context)
}

/// Brings the member of this supervisor to the desired state.
pub fn converge(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    let observe = || observe(params, supervisor, context);
    match params.state {
        Desired::Started => start(params, supervisor, observe()?, context),
        Desired::Restarted => {
            let state = observe()?;
            state.configurable()?;
            block_on(launch(params, supervisor, state, context))
        }
        Desired::Stopped => block_on(async {
            apply::stop(params, supervisor, &plan(params, observe()?, context).await?, context).await
        }),
        Desired::ForceNewCluster => force_new_cluster::run(params, supervisor, &observe()?, context),
        Desired::PasswordReset => password_reset::run(params, supervisor, &observe()?, context),
        Desired::Upgraded => {
            observe()?.configurable()?;
            change_release(params, supervisor, context)
        }
        Desired::TakeoverPrepared | Desired::TakenOver | Desired::TakeoverSettled => takeover::run(params, context),
    }
}

/// The member's state. In check mode, it is the one that the earlier tasks would have left.
fn observe(params: &ServiceParams, supervisor: &dyn Supervisor, context: &Context) -> Result<SupervisedState, Failure> {
    let state = supervisor.state()?;
    if context.check_mode {
        let is_stopped = params.predicted.iter().any(predicted::EarlierResult::stops);
        return Ok(if is_stopped {
            SupervisedState { phase: ProcessPhase::Stopped, pid: None, ..state }
        } else {
            state
        });
    }

    // systemd may not have read the newest unit file yet, or the unit may have been unmasked.
    if state.configurable().is_ok_and(|unit| unit.need_daemon_reload || unit.load_state != "loaded") {
        supervisor.reload()?;
        return supervisor.state();
    }
    Ok(state)
}

/// Starts the member, with the settings that only its first start needs.
fn start(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    state: SupervisedState,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    if context.check_mode || state.configurable().is_err() {
        if !context.check_mode && params.data() == DataDir::Absent {
            block_on(Box::pin(join::run(params, supervisor, &state)))?;
        }
        return block_on(launch(params, supervisor, state, context));
    }

    let mut listed = Outcome::default();
    if let Some(members) = params.initial_cluster.as_deref() {
        let keys = [("initial-cluster".into(), members.into())];
        listed = etcd_files::set_keys(&params.files.config_file, keys.into_iter().collect(), &params.binary)?;
    }

    let mut outcome = block_on(launch(params, supervisor, state, context))?;
    outcome.add(listed);

    if let Some(keys) = params.serving_config.clone().filter(|keys| params.wait && !keys.is_empty()) {
        let written = etcd_files::set_keys(&params.files.config_file, keys, &params.binary);
        outcome.add(written.map_err(|failure| failure.with("changed", outcome.changed))?);
    }
    Ok(outcome)
}

async fn launch(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    state: SupervisedState,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    let plan = Box::pin(plan(params, state, context)).await?;
    match plan.state.configurable() {
        Ok(unit) if unit.load_state != "loaded" => missing_unit(unit, &plan, context),
        _ => Box::pin(apply::start(params, supervisor, plan, context)).await,
    }
}

/// Fails because the unit is missing, unless in check mode an earlier task would write it.
fn missing_unit(unit: &Unit, plan: &Plan, context: &Context) -> Result<Outcome<ServiceReport>, Failure> {
    // Our unit overrides the mask in /run with which the packages were installed.
    if context.check_mode && (unit.load_state == "not-found" || unit.unit_file_state == "masked-runtime") {
        return Ok(plan.outcome());
    }
    let msg = format!(
        "cannot start the unit {}: systemd reports it as {}; write it with {write}, or unmask it",
        unit.name,
        unit.load_state,
        write = Playbook::Etcd.run().tag("etcd_conf")
    );
    Err(Failure::new(Fault::Io, msg))
}

fn change_release(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    let mut result = block_on(upgrade::run(params, supervisor, context));
    if context.check_mode {
        let mut outcome = result?;
        if outcome.changed {
            outcome.warnings.extend(supervisor.stop_warning(&params.host)?);
        }
        return Ok(outcome);
    }

    // After a failure, the member may serve too, with its former release.
    if result.is_ok() && params.wait || supervisor.state().is_ok_and(|state| state.phase == ProcessPhase::Ready) {
        let (Ok(Outcome { warnings, .. }) | Err(Failure { warnings, .. })) = &mut result;
        warnings.extend(supervisor.resume_dependents(&params.host));
    }
    result
}
