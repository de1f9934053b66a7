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
/// A new member in the place of the host's own.
pub mod replacement;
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
use params::{Desired, Service};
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
    let service = &Service { params, supervisor, check_mode: context.check_mode };
    match params.state {
        Desired::Started => start(service, observe(service)?),
        Desired::Restarted => {
            let state = observe(service)?;
            state.configurable()?;
            block_on(launch(service, state))
        }
        Desired::Stopped => block_on(apply::stop(service, observe(service)?)),
        Desired::ForceNewCluster => force_new_cluster::run(service, &observe(service)?),
        Desired::PasswordReset => password_reset::run(service, &observe(service)?),
        Desired::Upgraded => {
            observe(service)?.configurable()?;
            change_release(service)
        }
        Desired::TakeoverPrepared | Desired::TakenOver | Desired::TakeoverSettled => takeover::run(params, context),
    }
}

/// The member's state. In check mode, it is the one that the earlier tasks would have left.
fn observe(service: &Service<'_>) -> Result<SupervisedState, Failure> {
    let state = service.supervisor.state()?;
    if service.is_predicted_to_stop() {
        return Ok(SupervisedState { phase: ProcessPhase::Stopped, pid: None, ..state });
    }

    // systemd may not have read the newest unit file yet, or the unit may have been unmasked.
    let is_outdated = state.configurable().is_ok_and(|unit| unit.need_daemon_reload || unit.load_state != "loaded");
    if is_outdated && !service.check_mode {
        service.supervisor.reload()?;
        return service.supervisor.state();
    }
    Ok(state)
}

/// Starts the member, with the settings that only its first start needs.
fn start(service: &Service<'_>, state: SupervisedState) -> Result<Outcome<ServiceReport>, Failure> {
    if service.check_mode || state.configurable().is_err() {
        if !service.check_mode && service.data() == DataDir::Absent {
            block_on(Box::pin(join::run(service, &state)))?;
        }
        return block_on(launch(service, state));
    }

    let mut listed = Outcome::default();
    if let Some(members) = service.initial_cluster.as_deref() {
        let keys = [("initial-cluster".into(), members.into())];
        listed = etcd_files::set_keys(&service.files.config_file, keys.into_iter().collect(), &service.binary)?;
    }

    let mut outcome = block_on(launch(service, state))?;
    outcome.add(listed);

    if let Some(keys) = service.serving_config.clone().filter(|keys| service.wait && !keys.is_empty()) {
        let written = etcd_files::set_keys(&service.files.config_file, keys, &service.binary);
        outcome.add(written.map_err(|failure| failure.with("changed", outcome.changed))?);
    }
    Ok(outcome)
}

async fn launch(service: &Service<'_>, state: SupervisedState) -> Result<Outcome<ServiceReport>, Failure> {
    let plan = Box::pin(plan(service, state)).await?;
    match plan.state.configurable() {
        Ok(unit) if unit.load_state != "loaded" => missing_unit(service, unit, &plan),
        _ => Box::pin(apply::start(service, plan)).await,
    }
}

/// Fails because the unit is missing, unless in check mode an earlier task would write it.
fn missing_unit(service: &Service<'_>, unit: &Unit, plan: &Plan) -> Result<Outcome<ServiceReport>, Failure> {
    // Our unit overrides the mask in /run with which the packages were installed.
    if service.check_mode && (unit.load_state == "not-found" || unit.unit_file_state == "masked-runtime") {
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

fn change_release(service: &Service<'_>) -> Result<Outcome<ServiceReport>, Failure> {
    let mut result = block_on(upgrade::run(service));
    if service.check_mode {
        let mut outcome = result?;
        if outcome.changed {
            outcome.warnings.extend(service.supervisor.stop_warning(&service.host)?);
        }
        return Ok(outcome);
    }

    // After a failure, the member may serve too, with its former release.
    if result.is_ok() && service.wait
        || service.supervisor.state().is_ok_and(|state| state.phase == ProcessPhase::Ready)
    {
        let (Ok(Outcome { warnings, .. }) | Err(Failure { warnings, .. })) = &mut result;
        warnings.extend(service.supervisor.resume_dependents(&service.host));
    }
    result
}
