//! Carries out the plan of the states `started`, `restarted` and `stopped`.

use super::params::ServiceParams;
use super::plan::{Plan, plan};
use super::report::ServiceReport;
use super::step::Step;
use super::wait::{self, AwaitedRun, StartFailure};
use super::{guard, record, upgrade};
use etcd_cluster::connection::Session;
use etcd_cluster::lock::{Acquired, Lock, reserved};
use etcd_cluster::view::ClusterView;
use etcd_errors::{Command, ErrorKind, Failure, Force};
use etcd_facts::{Context, Outcome};
use etcd_host::supervisor::{Exit, ProcessPhase, Supervisor};
use etcd_local::datadir;

/// With `force`, the cluster is not asked, because it may not exist any more, or need a certificate that is gone.
pub(super) async fn stop(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    plan: &Plan,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    let mut outcome = plan.outcome();
    if plan.has(Step::Stop) {
        outcome.warnings.extend(supervisor.stop_warning(&params.host)?);
    }

    let is_guarded = !params.force && plan.has(Step::Stop) && plan.state.pid.is_some();
    if context.check_mode {
        if is_guarded {
            guard::check(params, &params.session()?).await?;
        }
        return Ok(outcome);
    }

    let clearance = if is_guarded { Some(guard::prepare_stop(params, "stop").await?) } else { None };
    // First, so that it does not start at the next boot if this run is interrupted.
    if plan.has(Step::Disable) {
        supervisor.set_enabled(false)?;
    }
    let exit = if is_guarded { Exit::Rolling } else { Exit::Clean };
    supervisor.stop(if params.kill { Exit::Killed } else { exit }).await?;
    // It may also have failed while it stopped.
    if params.force && outcome.changed {
        supervisor.reset_failure()?;
    }

    outcome.warnings.extend(clearance.into_iter().flat_map(|clearance| clearance.warnings));
    Ok(outcome)
}

/// Starts or restarts the member. A lock is held until it serves.
pub(super) async fn start(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    mut planned: Plan,
    context: &Context,
) -> Result<Outcome<ServiceReport>, Failure> {
    if context.check_mode {
        if planned.has(Step::Restart) {
            guard::check(params, &params.session()?).await?;
        }
        return Ok(planned.outcome());
    }

    // After each wait, the member may serve, another run may have restarted it, or another member may be down.
    let mut session = params.session()?;
    let (mut lock, mut clearance) = (None, None);
    if planned.needs_lock() {
        let acquired = lock_for_repair(params, &mut session).await?;
        planned = Box::pin(plan(params, supervisor.state()?, context)).await?;
        lock = match acquired {
            Acquired::Held(lock) if planned.needs_lock() => Some(lock),
            Acquired::Unavailable { reason, serves: false } if planned.needs_lock() => return Err(reason),
            Acquired::Held(_) | Acquired::Unavailable { .. } => None,
        };
    }
    if planned.has(Step::Restart) {
        clearance = Some(guard::lock_and_check(params, "restart", &mut session).await?);
        planned = Box::pin(plan(params, supervisor.state()?, context)).await?;
    }

    if planned.has(Step::Enable) {
        supervisor.set_enabled(true)?;
    }
    if let Some(clearance) = clearance.as_mut().filter(|_| planned.has(Step::Restart)) {
        clearance.hand_over(&session).await?;
        supervisor.restart(&planned.state, clearance.exit()).await?;
    } else if planned.has(Step::RestartNotServing) {
        lock.as_ref().map_or(Ok(()), Lock::check_lease)?;
        supervisor.restart(&planned.state, Exit::Urgent).await?;
    } else {
        supervisor.start(&planned.state).await?;
    }

    let mut outcome =
        if params.wait { finish(params, supervisor, &planned, &session).await? } else { planned.outcome() };
    outcome.warnings.extend(clearance.into_iter().flat_map(|clearance| clearance.warnings));
    Ok(outcome)
}

/// The reboot after which the member does not serve may still have reserved the lock.
async fn lock_for_repair(params: &ServiceParams, session: &mut Session) -> Result<Acquired<Lock>, Failure> {
    if let Some(id) = params.stored_id() {
        reserved::cancel(session, id, &params.own_urls()).await;
    }
    guard::lock(params, "restart", session).await
}

/// Waits until the member serves, and ends what has waited for that.
async fn finish(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    plan: &Plan,
    session: &Session,
) -> Result<Outcome<ServiceReport>, Failure> {
    let (view, id) = await_start(params, supervisor, plan, session).await.map_err(|mut failure| {
        // A member that rejects the login does serve, as after a restore of a snapshot with another password.
        if failure.kind == ErrorKind::Auth {
            failure.warnings.extend(record_and_resume(params, supervisor, plan));
        }
        failure
    })?;

    if plan.has(Step::Unmark) {
        datadir::unmark_force_new_cluster(&params.data_dir)
            .map_err(|error| Failure::io(format!("unmark {}", params.data_dir.display()), error))?;
    }
    upgrade::finish(params, view.member(id));

    let mut outcome = Outcome { warnings: record_and_resume(params, supervisor, plan), ..plan.outcome() };
    outcome.values.add_serving(&view, id);
    outcome.values.restart.is_leader = view.leader == Some(id);
    Ok(outcome)
}

/// Records the member that serves, and starts the services that were stopped with it. Returns warnings.
fn record_and_resume(params: &ServiceParams, supervisor: &dyn Supervisor, plan: &Plan) -> Vec<String> {
    let unrecorded = plan.state.configurable().ok().and_then(|_| record::write(params));
    unrecorded.into_iter().chain(supervisor.resume_dependents(&params.host)).collect()
}

/// If a process that was started before this call exits, it may have read an old configuration, so the member is started once more.
async fn await_start(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    plan: &Plan,
    session: &Session,
) -> Result<(ClusterView, u64), Failure> {
    let run = match plan.state.phase {
        _ if plan.starts() => AwaitedRun::Replaced(&plan.state.run),
        ProcessPhase::Ready => AwaitedRun::Any,
        _ => AwaitedRun::Earlier(&plan.state.run),
    };

    match wait::until_serving(params, supervisor, session, run).await {
        Err(StartFailure::EarlierRunEnded(_)) => {
            let state = supervisor.state()?;
            supervisor.restart(&state, Exit::Urgent).await?;
            Ok(wait::until_serving(params, supervisor, session, AwaitedRun::Replaced(&state.run)).await?)
        }
        Err(trouble) if !plan.starts() => Err(held_back(plan, trouble.into())),
        result => Ok(result?),
    }
}

/// Explains why a member that does not serve was not restarted, although it runs with an older configuration.
fn held_back(plan: &Plan, failure: Failure) -> Failure {
    if plan.pending.is_empty() || failure.kind == ErrorKind::Auth {
        return failure;
    }
    let (pending, anyway) = (plan.pending.join(", "), Command::from(Force::Restart));
    let msg = format!(
        "{failure}; it has not applied {pending} yet, but is not restarted automatically, because others may need it \
         for their quorum; to restart it anyway: {anyway}"
    );
    Failure { msg, ..failure }
}
