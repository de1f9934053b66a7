//! The states of a takeover, which replaces the unit of a member that another installer has set up.
//!
//! At each moment, a boot starts the member. `takeover_prepared` makes the old unit independent of the files that the run then writes. The
//! new unit waits in [`saved::DIRECTORY`], and takes the old one's place with one rename, while the member is stopped.

/// Old units with other names.
mod former;
/// The files from before the takeover.
mod saved;

use super::params::{Desired, ServiceParams};
use super::report::{ServiceReport, outcome_of};
use super::{guard, record};
use crate::release::user;
use crate::service::wait::{self, AwaitedRun};
use etcd_cluster::block_on;
use etcd_errors::{Failure, Playbook, refused};
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::{Exit, Supervisor, Systemd};
use etcd_host::unit_file::{self, USER};
use etcd_os::programs;
use etcd_os::systemd::{self, systemctl};
use saved::Saved;

pub(crate) fn run(params: &ServiceParams, context: &Context) -> Result<Outcome<ServiceReport>, Failure> {
    if params.state == Desired::TakeoverSettled
        && !Saved::exists()
        && (!unit_file::is_ours() || former::units().is_empty())
    {
        return Ok(outcome_of(None));
    }
    if context.check_mode {
        let stopping = if params.state == Desired::TakenOver { running_unit(params)? } else { None };
        let warning = stopping.map(|unit| Systemd::new(&unit).stop_warning(&params.host)).transpose()?.flatten();
        return Ok(Outcome { warnings: Vec::from_iter(warning), ..outcome_of(Some("takeover")) });
    }
    // The module of an interrupted run may still be at work.
    let _lock = saved::lock()?;
    let (action, warnings) = match (params.state, Saved::read()?) {
        (Desired::TakeoverPrepared, None) => prepare(params).map(|()| (Some("prepare"), Vec::new()))?,
        (Desired::TakenOver, None) => {
            return Err(Failure::invalid_option("state taken_over needs state takeover_prepared first"));
        }
        (Desired::TakenOver, Some(saved)) => (Some("takeover"), block_on(Box::pin(switch(params, &saved)))?),
        (Desired::TakeoverSettled, Some(saved)) if unit_file::is_ours() => {
            (Some("takeover"), block_on(Box::pin(finish(params, &saved)))?)
        }
        (Desired::TakeoverSettled, Some(saved)) => (Some("put back"), block_on(Box::pin(put_back(params, &saved)))?),
        // An earlier release has left the old unit.
        (Desired::TakeoverSettled, None) => (former::retire()?.then_some("takeover"), Vec::new()),
        _ => (None, Vec::new()),
    };
    Ok(Outcome { warnings, ..outcome_of(action) })
}

/// The unit that runs etcd with the member's data.
fn running_unit(params: &ServiceParams) -> Result<Option<String>, Failure> {
    let host = params.observe_host(&systemd::show(&params.name)?);
    Ok(host.process().and_then(|process| process.unit.clone()))
}

fn prepare(params: &ServiceParams) -> Result<(), Failure> {
    let Some(unit) = running_unit(params)? else {
        return Err(refused!(TakeoverImpossible;
            "no unit runs etcd with {}: start the member first", params.data_dir.display()));
    };
    if !user::exists(USER) {
        user::create(USER).map_err(|error| Failure::io(format!("create the user {USER}"), error))?;
    }
    Saved::create(params, &systemd::show(&unit)?)?;
    systemctl(&["daemon-reload"]).map(drop)
}

/// Stops the old unit when the cluster can spare the member, and starts the new one. Returns warnings.
async fn switch(params: &ServiceParams, saved: &Saved) -> Result<Vec<String>, Failure> {
    // When this is dropped, other runs can take a member down.
    let clearance = guard::prepare_stop(params, "takeover").await?;
    old_unit(params, saved).stop(Exit::Rolling).await?;
    let mut chown = programs::command("chown");
    chown.args(["-R", "-H", &format!("{USER}:"), "--"]).args(saved::directories(params));
    programs::run(&mut chown)
        .map_err(|error| Failure::io("run chown", error))?
        .map_err(|said| Failure::io(format!("give the data to {USER}"), said))?;
    saved.install_unit()?;
    let warnings = finish(params, saved).await?;
    Ok([clearance.warnings, warnings].concat())
}

/// Runs the member with the new unit, or else with the old one again. Returns warnings.
async fn finish(params: &ServiceParams, saved: &Saved) -> Result<Vec<String>, Failure> {
    let (old, new) = (old_unit(params, saved), Systemd::new(&params.name));
    let started = async {
        new.reload()?;
        if new.state()?.is_enabled == Some(false) {
            new.set_enabled(true)?;
        }
        if saved.unit != unit_file::NAME {
            old.set_enabled(false)?;
            old.stop(Exit::Rolling).await?;
        }
        serve(params, &new).await
    };

    let Err(failure) = started.await else {
        let _ = record::write(params);
        former::retire()?;
        // Not earlier: they would start the old unit.
        let warnings = Vec::from_iter(new.resume_dependents(&params.host));
        return saved.close().map(|()| warnings);
    };

    new.stop(Exit::Rolling).await?;
    let next = match put_back(params, saved).await {
        Ok(warnings) => format!(
            "{}it runs with its old unit and files again: correct that, and run {}",
            warnings.iter().flat_map(|warning| [warning, "; "]).collect::<String>(),
            Playbook::Adopt.run().tag("etcd_takeover")
        ),
        Err(again) => {
            format!("it does not serve with its old unit either ({}): see journalctl -u {}", again.msg, saved.unit)
        }
    };
    let msg = format!("{} was not taken over: {failure}; {next}", params.host);
    Err(Failure { msg, ..failure }.with("changed", true))
}

/// Puts the old files back, and has the member run with them. Returns warnings.
async fn put_back(params: &ServiceParams, saved: &Saved) -> Result<Vec<String>, Failure> {
    let old = old_unit(params, saved);
    saved.restore_units()?;
    old.reload()?;
    // While that unit still gives the data back to its user.
    let served = serve(params, &old).await;

    saved.restore_files()?;
    old.reload()?;
    served.map(|()| Vec::from_iter(old.resume_dependents(&params.host)))
}

/// Starts the unit unless it runs, and waits until the member serves.
async fn serve(params: &ServiceParams, supervisor: &Systemd) -> Result<(), Failure> {
    let state = supervisor.state()?;
    supervisor.start(&state).await?;

    let run = if state.is_down() { AwaitedRun::Replaced(&state.run) } else { AwaitedRun::Any };
    wait::until_serving(params, supervisor, &params.session()?, run).await.map(drop).map_err(Into::into)
}

fn old_unit(params: &ServiceParams, saved: &Saved) -> Systemd {
    Systemd::replaced_by(&saved.unit, &params.name)
}
