//! The systemd unit of a member, or its static pod.
//!
//! A member counts as started when it serves, not when its port is open. It is restarted only if it runs with an older
//! configuration, only while all other voters serve, and only after its leadership is transferred. A member that does
//! not serve and that the others do not need is restarted without this check.

/// Carries a plan out.
mod apply;
/// Units that stop with the member.
mod bound;
/// Connections that keep a member from exiting.
mod dead_peers;
/// The time limit for a member's exit.
mod exit;
/// The state `force_new_cluster`: one start with `force-new-cluster`.
mod force_new_cluster;
/// The options.
mod params;
/// The state `password_reset`: root's password is set without the current one.
mod password_reset;
/// The steps to the desired state of the unit.
mod plan;
/// A member that is a static pod.
mod pod;
/// Predicted results of earlier tasks, in check mode.
mod predicted;
/// The reboot of its host.
pub mod reboot;
/// The record of the member that serves.
mod record;
/// Restarts one member while the cluster keeps serving.
#[doc(hidden)] // Public for tests/live.
pub mod restart;
/// Starts a member, or restarts it if it does not serve.
#[doc(hidden)] // Public for tests/live.
pub mod start;
/// What a task can do to the unit.
mod step;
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

use ansible_protocol::{Context, Failure, Fault, Outcome};
use apply::carry_out;
use etcd_advice::Playbook;
use etcd_cluster::block_on;
use etcd_facts::Restart;
use etcd_host::systemd::{self, Unit, systemctl};
pub use params::Params;
use params::{State, own_id};
use plan::{Plan, plan};
use step::Step;

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    if matches!(params.state, State::TakeoverPrepared | State::TakenOver | State::TakeoverSettled) {
        return takeover::run(&params, context);
    }
    if let Some(member) = params.pod() {
        return pod::run(&params, &member, context);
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
    let starts = params.state == State::Started && !context.check_mode;
    let mut listed = Outcome::new(false);
    if let Some(members) = params.initial_cluster.as_deref().filter(|_| starts) {
        let keys = [("initial-cluster".into(), members.into())];
        listed = etcd_files::set_keys(&params.files.config_file, keys.into_iter().collect(), &params.binary)?;
    }
    let mut outcome = converge(&params, unit, context)?;
    outcome.add(listed);
    if let Some(keys) = params.serving_config.filter(|keys| starts && params.wait && !keys.is_empty()) {
        let written = etcd_files::set_keys(&params.files.config_file, keys, &params.binary);
        outcome.add(written.map_err(|failure| failure.with("changed", outcome.changed))?);
    }
    Ok(outcome)
}

/// After a failure, the member may serve too, with its former release.
fn change_release(params: &Params, context: &Context) -> Result<Outcome, Failure> {
    let mut result = block_on(upgrade::run(params, &upgrade::Systemd(params), context));
    if context.check_mode {
        let mut outcome = result?;
        if outcome.changed {
            outcome.warnings.extend(bound::predict(&params.host, &params.name, &mut systemctl)?);
        }
        return Ok(outcome);
    }
    let serves = result.is_ok() && params.wait || systemd::show(&params.name).is_ok_and(|unit| unit.is_active());
    if serves {
        let (Ok(Outcome { warnings, .. }) | Err(Failure { warnings, .. })) = &mut result;
        warnings.extend(bound::resume(&params.host, &params.name));
    }
    result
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
    // A process may still run after its unit file was removed.
    if plan.unit.load_state != "loaded" && params.state != State::Stopped {
        return missing_unit(&plan, context);
    }
    block_on(carry_out(params, plan, context))
}

/// The result of a state that has no plan, and at most one action.
fn outcome_of(action: Option<&str>) -> Outcome {
    Outcome::new(action.is_some()).with("actions", Vec::from_iter(action)).with_fields(Restart::default())
}

/// Fails because the unit is missing, unless in check mode an earlier task would write it.
fn missing_unit(plan: &Plan, context: &Context) -> Result<Outcome, Failure> {
    // Our unit overrides the mask in /run with which the packages were installed.
    if context.check_mode && (plan.unit.load_state == "not-found" || plan.unit.unit_file_state == "masked-runtime") {
        return Ok(plan.outcome());
    }
    let msg = format!(
        "cannot start the unit {}: systemd reports it as {}; write it with {write}, or unmask it",
        plan.unit.name,
        plan.unit.load_state,
        write = Playbook::Etcd.run().tag("etcd_conf")
    );
    Err(Failure::new(Fault::Io, msg))
}
