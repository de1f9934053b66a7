//! Carries out the plan of the states `started`, `restarted` and `stopped`.

use super::params::Service;
use super::plan::{Plan, plan};
use super::report::ServiceReport;
use super::step::Step;
use super::wait::{self, AwaitedRun, StartFailure};
use super::{guard, record, upgrade};
use etcd_cluster::connection::Session;
use etcd_cluster::lock::{Acquired, Lock, reserved};
use etcd_cluster::view::ClusterView;
use etcd_errors::{Command, ErrorKind, Failure, Force};
use etcd_facts::Outcome;
use etcd_host::supervisor::{Exit, ProcessPhase, SupervisedState};
use etcd_local::datadir;

/// With `force`, the cluster is not asked, because it may not exist any more, or need a certificate that is gone.
pub(super) async fn stop(service: &Service<'_>, state: SupervisedState) -> Result<Outcome<ServiceReport>, Failure> {
    let plan = plan(service, state).await?;
    let mut outcome = plan.outcome();
    if plan.has(Step::Stop) {
        outcome.warnings.extend(service.supervisor.stop_warning(&service.host)?);
    }

    let is_guarded = !service.force && plan.has(Step::Stop) && plan.state.pid.is_some();
    if service.check_mode {
        if is_guarded {
            guard::check(service, &service.session()?).await?;
        }
        return Ok(outcome);
    }

    let clearance = if is_guarded { Some(guard::prepare_stop(service, "stop").await?) } else { None };
    // First, so that it does not start at the next boot if this run is interrupted.
    if plan.has(Step::Disable) {
        service.supervisor.set_enabled(false)?;
    }
    let exit = if is_guarded { Exit::Rolling } else { Exit::Clean };
    service.supervisor.stop(if service.kill { Exit::Killed } else { exit }).await?;
    // It may also have failed while it stopped.
    if service.force && outcome.changed {
        service.supervisor.reset_failure()?;
    }

    outcome.warnings.extend(clearance.into_iter().flat_map(|clearance| clearance.warnings));
    Ok(outcome)
}

/// Starts or restarts the member. A lock is held until it serves.
pub(super) async fn start(service: &Service<'_>, mut planned: Plan) -> Result<Outcome<ServiceReport>, Failure> {
    if service.check_mode {
        if planned.has(Step::Restart) {
            guard::check(service, &service.session()?).await?;
        }
        return Ok(planned.outcome());
    }

    // After each wait, the member may serve, another run may have restarted it, or another member may be down.
    let mut session = service.session()?;
    let (mut lock, mut clearance) = (None, None);
    if planned.needs_lock() {
        let acquired = lock_for_repair(service, &mut session).await?;
        planned = Box::pin(plan(service, service.supervisor.state()?)).await?;
        lock = match acquired {
            Acquired::Held(lock) if planned.needs_lock() => Some(lock),
            Acquired::Unavailable { reason, serves: false } if planned.needs_lock() => return Err(reason),
            Acquired::Held(_) | Acquired::Unavailable { .. } => None,
        };
    }
    if planned.has(Step::Restart) {
        clearance = Some(guard::lock_and_check(service, "restart", &mut session).await?);
        planned = Box::pin(plan(service, service.supervisor.state()?)).await?;
    }

    if planned.has(Step::Enable) {
        service.supervisor.set_enabled(true)?;
    }
    if let Some(clearance) = clearance.as_mut().filter(|_| planned.has(Step::Restart)) {
        clearance.hand_over(&session).await?;
        service.supervisor.restart(&planned.state, clearance.exit()).await?;
    } else if planned.has(Step::RestartNotServing) {
        lock.as_ref().map_or(Ok(()), Lock::check_lease)?;
        service.supervisor.restart(&planned.state, Exit::Urgent).await?;
    } else {
        service.supervisor.start(&planned.state).await?;
    }

    let mut outcome = if service.wait { finish(service, &planned, &session).await? } else { planned.outcome() };
    outcome.warnings.extend(clearance.into_iter().flat_map(|clearance| clearance.warnings));
    Ok(outcome)
}

/// The reboot after which the member does not serve may still have reserved the lock.
async fn lock_for_repair(service: &Service<'_>, session: &mut Session) -> Result<Acquired<Lock>, Failure> {
    if let Some(id) = service.stored_id() {
        reserved::cancel(session, id, &service.own_urls()).await;
    }
    guard::lock(service, "restart", session).await
}

/// Waits until the member serves, and ends what has waited for that.
async fn finish(service: &Service<'_>, plan: &Plan, session: &Session) -> Result<Outcome<ServiceReport>, Failure> {
    let (view, id) = await_start(service, plan, session).await.map_err(|mut failure| {
        // A member that rejects the login does serve, as after a restore of a snapshot with another password.
        if failure.kind == ErrorKind::Auth {
            failure.warnings.extend(record_and_resume(service, plan));
        }
        failure
    })?;

    if plan.has(Step::Unmark) {
        datadir::unmark_force_new_cluster(&service.data_dir)
            .map_err(|error| Failure::io(format!("unmark {}", service.data_dir.display()), error))?;
    }
    upgrade::finish(service, view.member(id));

    let mut outcome = Outcome { warnings: record_and_resume(service, plan), ..plan.outcome() };
    outcome.values.add_serving(&view, id);
    outcome.values.restart.is_leader = view.leader == Some(id);
    Ok(outcome)
}

/// Records the member that serves, and starts the services that were stopped with it. Returns warnings.
fn record_and_resume(service: &Service<'_>, plan: &Plan) -> Vec<String> {
    let unrecorded = plan.state.configurable().ok().and_then(|_| record::write(service));
    unrecorded.into_iter().chain(service.supervisor.resume_dependents(&service.host)).collect()
}

/// If a process that was started before this call exits, it may have read an old configuration, so the member is started once more.
async fn await_start(service: &Service<'_>, plan: &Plan, session: &Session) -> Result<(ClusterView, u64), Failure> {
    let run = match plan.state.phase {
        _ if plan.starts() => AwaitedRun::Replaced(&plan.state.run),
        ProcessPhase::Ready => AwaitedRun::Any,
        _ => AwaitedRun::Earlier(&plan.state.run),
    };

    match wait::until_serving(service, service.supervisor, session, run).await {
        Err(StartFailure::EarlierRunEnded(_)) => {
            let state = service.supervisor.state()?;
            service.supervisor.restart(&state, Exit::Urgent).await?;
            Ok(wait::until_serving(service, service.supervisor, session, AwaitedRun::Replaced(&state.run)).await?)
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
