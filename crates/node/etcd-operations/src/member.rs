//! A member of a cluster as desired state.
//!
//! [`next`](plan::next) is pure: from the current state of the cluster, it returns the next step, or why it is refused.

/// Applies the steps.
mod apply;
/// The calls that change the member list.
#[doc(hidden)] // Public for tests/live.
pub mod calls;
/// The options, converted to the desired state.
mod params;
/// Plans the steps from the current state to the desired one.
mod plan;
/// Property tests of the plan.
#[cfg(test)]
mod plan_tests;
/// etcd's refusals to change the member list.
#[doc(hidden)] // Public for tests/live.
pub mod rejection;
/// The changes of the member list with which a member is replaced.
pub(crate) mod rejoining;
/// The result.
mod report;

pub use params::MemberParams;
pub use report::MembershipReport;

use crate::member::apply::{Convergence, leaderless};
use crate::member::params::{Desired, State};
use crate::member::plan::Step;
use etcd_cluster::connection::Session;
use etcd_cluster::lock::{self, Acquired, Lock, Purpose};
use etcd_cluster::view::ClusterView;
use etcd_cluster::{block_on, leader};
use etcd_errors::{ErrorKind, Failure, refused};
use etcd_facts::{Context, Outcome, hex};
use tokio::time::Instant;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: MemberParams, context: &Context) -> Result<Outcome<MembershipReport>, Failure> {
    block_on(converge(&params, context))
}

async fn converge(params: &MemberParams, context: &Context) -> Result<Outcome<MembershipReport>, Failure> {
    let desired = &params.desired()?;
    let mut session = Session::new(&params.connection)?;
    let mut led = Box::pin(leader::find(&session)).await.map_err(|failure| unknown(failure, desired))?;
    check_cluster(&led.view, desired)?;
    let before = led.view.clone();
    // Finds refusals of all steps before the first one is applied.
    let (steps, after) = plan::predict(&before, desired)?;
    if led.client.is_none() {
        return Err(leaderless(&before));
    }
    if context.check_mode {
        let actions: Vec<&str> = steps.iter().filter_map(|step| step.action()).collect();
        return Ok(report::outcome(&before, &after, desired, &actions));
    }
    let acquired = Box::pin(lock_for_removal(&mut session, desired, &before, &steps)).await?;
    if acquired.is_some() {
        // The cluster may have changed while this run waited, so everything is checked again.
        led = Box::pin(leader::find(&session)).await.map_err(|failure| unknown(failure, desired))?;
    }

    let mut work = Convergence::new(&session, desired);
    let after = Box::pin(work.converge(led)).await.map_err(|failure| partly_applied(failure, &work.actions))?;
    let mut outcome = report::outcome(&before, &after, desired, &work.actions);
    if let Some(Acquired::Unavailable { reason, .. }) = &acquired {
        outcome.warn(lock::unavailable_warning(reason));
    }
    Ok(outcome)
}

/// If a started member is to be removed, waits until no other run takes a member down. The timeout starts again after
/// that.
async fn lock_for_removal(
    session: &mut Session,
    desired: &Desired,
    view: &ClusterView,
    steps: &[Step],
) -> Result<Option<Acquired<Lock>>, Failure> {
    let leaving = steps.iter().find_map(|step| if let Step::Remove(id) = step { view.member(*id) } else { None });
    let Some(member) = leaving.filter(|_| desired.state == State::Absent) else { return Ok(None) };
    let time = session.deadline().saturating_duration_since(Instant::now());
    // The endpoints may only be those of the member to remove.
    let others = session.beside(view.members.iter().flat_map(|member| &member.client_urls));
    let label = member.label();
    let purpose = Purpose { operation: "removal", member: &label, avoid: &member.client_urls };
    if !member.health.is_healthy() {
        lock::reserved::cancel(&others, member.id, &member.client_urls).await;
    }
    let acquired = lock::acquire(&others, purpose).await?;
    *session = session.with_deadline(Instant::now() + time);
    match acquired {
        Acquired::Unavailable { reason, serves: false } if !desired.force => Err(reason),
        acquired => Ok(Some(acquired)),
    }
}

/// Explains that nothing can be done without the member list.
fn unknown(failure: Failure, desired: &Desired) -> Failure {
    let mut failure =
        failure.context(format!("{} was not changed, because the member list is unknown", desired.label()));
    if failure.kind == ErrorKind::NoLeader {
        failure.msg.push_str("; bring its members back first, then run it again");
    }
    failure
}

fn check_cluster(view: &ClusterView, desired: &Desired) -> Result<(), Failure> {
    match desired.cluster_id {
        Some(id) if id != view.id => Err(refused!(MemberMismatch;
                "{} belongs to cluster {}, not to {}; nothing was done; correct endpoints or cluster_id",
                view.endpoint, hex(view.id), hex(id))),
        _ => Ok(()),
    }
}

/// Adds the completed steps to the failure. The next run continues from there.
fn partly_applied(failure: Failure, actions: &[&str]) -> Failure {
    if actions.is_empty() { failure } else { failure.with("changed", true).with("actions", actions) }
}
