//! Carries a plan out, and waits until the member serves.

use super::params::{Params, State, own_id};
use super::plan::{Plan, plan};
use super::step::Step;
use super::wait::{self, Run};
use super::{bound, record, restart, start, stop, upgrade};
use ansible_protocol::{Context, ErrorKind, Failure, Outcome};
use etcd_advice::Command;
use etcd_cluster::connection::Session;
use etcd_cluster::turn::{Asked, Turn, reserved};
use etcd_cluster::view::ClusterView;
use etcd_facts::Force;
use etcd_host::datadir;
use etcd_host::systemd::{self, systemctl};

pub(super) async fn carry_out(params: &Params, mut plan: Plan, context: &Context) -> Result<Outcome, Failure> {
    let mut outcome = plan.outcome();
    if params.state == State::Stopped {
        outcome.warnings.extend(stop::carry_out(params, &plan.unit, &plan.steps, context, &mut systemctl).await?);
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
        if let Some(id) = own_id(params) {
            reserved::cancel(&session, id, &params.own_urls()).await;
        }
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
        start::start(params, &params.name, &plan.unit).await?;
    }
    if let (Some(guarded), true) = (&guarded, plan.has(Step::Restart)) {
        outcome.warnings.extend(restart::restart(&plan.unit, &session, guarded).await?);
    }
    if !params.wait {
        return Ok(outcome);
    }
    let (view, id) = until_serving(params, &plan, &session).await.map_err(|mut failure| {
        // A member that rejects the login does serve, as after a restore of a snapshot with another password.
        if failure.kind == ErrorKind::Auth {
            failure.warnings.extend(finish_start(params));
        }
        failure
    })?;
    if plan.has(Step::Unmark) {
        datadir::unmark_force_new_cluster(&params.data_dir)
            .map_err(|error| Failure::io(format!("unmark {}", params.data_dir.display()), error))?;
    }
    upgrade::finish(params, view.member(id));
    outcome.warnings.extend(finish_start(params));
    Ok(outcome
        .with("member", view.member_facts(id))
        .with_fields(plan.restart(view.leader == Some(id)))
        .with("cluster_id", etcd_cluster::hex(view.id)))
}

/// Records the member that serves, and starts the units that were stopped with it. Returns the warnings.
fn finish_start(params: &Params) -> impl Iterator<Item = String> {
    record::write(params).into_iter().chain(bound::resume(&params.host, &params.name))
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
            start::start(params, &params.name, &unit).await?;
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
    let (pending, anyway) = (plan.pending.join(", "), Command::from(Force::Restart));
    let msg = format!(
        "{failure}; it has not applied {pending} yet, but is not restarted automatically, because others may need it \
         for their quorum; to restart it anyway: {anyway}"
    );
    Failure { msg, ..failure }
}
