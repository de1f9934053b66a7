//! Starts a member, or restarts it if it does not serve.
//!
//! A member that serves is restarted only after a check that the others do not need it. A member that does not serve,
//! and whose configuration has changed, is restarted at once, because its old configuration may be the cause. While the
//! others have a leader, only one member restarts at a time, and the others must be a quorum without it. If no member
//! has a leader, all restart together.

use crate::service::{Params, Step, bound, exit, own_id};
use ansible_protocol::{Failure, Fault};
use etcd_advice::Playbook;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::guard::quorum;
use etcd_cluster::view::ClusterView;
use etcd_host::systemd::{self, Unit, systemctl};
use std::path::Path;
use std::time::Duration;
use tokio::time::Instant;

/// The minimum time to wait for the end of an election.
const ELECTION: Duration = Duration::from_secs(5);
/// How long to wait until systemd starts the process. It may wait longer itself, for example for a mount.
const START_TIMEOUT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(50);

/// Whether the quorum depends on a running member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumRole {
    /// It has a leader, or the others need its vote. A restart requires a check.
    Needed,
    /// It does not serve, and the others are a quorum without it.
    Dispensable,
    /// No member has a leader, so there is no quorum to lose.
    NoLeader,
}

/// The requested state of the unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    /// Whether to restart it if its configuration has changed.
    pub(crate) restarts: bool,
    /// Whether to restart it in any case.
    pub(crate) always: bool,
    pub(crate) enabled: bool,
}

/// The steps that make the unit run. `pending` is whether its configuration has changed since its start. Pure.
pub(crate) fn steps(request: Request, unit: &Unit, pending: bool, quorum_role: QuorumRole) -> Vec<Step> {
    let mut steps = Vec::new();
    steps.extend((request.enabled && !unit.is_enabled()).then_some(Step::Enable));
    let restarts = request.restarts && (pending || request.always);
    if !unit.is_running() || unit.is_between_runs() {
        steps.push(Step::Start);
    } else if restarts {
        // Always with a check: another member may have lost the quorum with the same configuration.
        steps.push(Step::Restart);
    } else if pending && !request.restarts && quorum_role != QuorumRole::Needed {
        steps.push(Step::RestartNotServing);
    }
    steps
}

/// Determines whether the quorum depends on this member, which runs with an older configuration. A member that has
/// served and does not answer us, for example because its certificate has expired, may still have a leader, so it
/// counts as needed unless a restart is forced.
///
/// # Errors
///
/// Kind `tls` if members answer only with the CA that this one was started with. After a restart it would trust only
/// the new one, and members would reject each other.
pub async fn quorum_role(params: &Params, unit: &Unit, session: &Session) -> Result<QuorumRole, Failure> {
    let answered = if unit.is_active() { follows(params, session).await } else { None };
    if answered == Some(true) {
        return Ok(QuorumRole::Needed);
    }
    let at_most = if params.force { QuorumRole::NoLeader } else { QuorumRole::Needed };
    // A member without a connection to its peers has no leader, but they may have one.
    match ClusterView::observe(&session.avoiding(&params.own_urls())).await {
        Ok(view) if view.leader.is_some() => match role_in(&view, own_id(params)) {
            QuorumRole::Needed => Ok(at_most),
            quorum_role => Ok(quorum_role),
        },
        Ok(_) => Ok(QuorumRole::NoLeader),
        // Without a leader, logging in is impossible, but members still report that they have none.
        Err(failure) => match has_leader(session, session.endpoints()).await.or(answered) {
            Some(true) => Ok(at_most),
            Some(false) => Ok(QuorumRole::NoLeader),
            None => without_answers(params, unit, at_most, &failure).await,
        },
    }
}

/// The same if no member answers.
async fn without_answers(
    params: &Params,
    unit: &Unit,
    at_most: QuorumRole,
    failure: &Failure,
) -> Result<QuorumRole, Failure> {
    let Some(endpoint) = endpoint_with_previous_ca(params).await? else {
        return Ok(if unit.is_active() { at_most } else { QuorumRole::NoLeader });
    };
    Err(Failure::new(
        Fault::Tls,
        format!(
            "{} on {} is not restarted, because {} was replaced, but the certificate of {endpoint} was issued by the previous CA, \
             so members would reject each other after a restart ({}); issue certificates for all members first: \
             {renew}",
            params.name,
            params.host,
            params.files.ca_file.display(),
            failure.msg,
            renew = Playbook::Etcd.run().tag("etcd_cert")
        ),
    ))
}

/// Whether the member itself has a leader, after waiting for an election; none if it does not answer.
async fn follows(params: &Params, session: &Session) -> Option<bool> {
    // A member waits for up to twice its election timeout before it starts an election.
    let until = Instant::now() + ELECTION.max(params.started().election_timeout * 3);
    let mut poll = etcd_cluster::polling(POLL * 5);
    loop {
        poll.tick().await;
        match has_leader(session, &params.own_urls()).await {
            Some(false) if Instant::now() < until => {}
            answer => return answer,
        }
    }
}

/// Whether the other members keep writing while this one, which does not serve, restarts.
pub async fn is_dispensable(params: &Params, session: &Session) -> bool {
    let id = own_id(params);
    let others = ClusterView::observe_others(&session.avoiding(&params.own_urls()), id).await;
    others.is_ok_and(|view| view.leader.is_some() && role_in(&view, id) == QuorumRole::Dispensable)
}

/// Whether members with a leader need this one, which does not serve. Pure.
fn role_in(view: &ClusterView, id: Option<u64>) -> QuorumRole {
    let voters = view.voters().count();
    let others = view.voters().filter(|member| Some(member.id) != id && member.health.is_healthy()).count();
    // With the alarm CORRUPT, no member is restarted before it is known which data is right.
    if others >= quorum(voters) && view.corruption().is_none() { QuorumRole::Dispensable } else { QuorumRole::Needed }
}

/// An endpoint that answers with the CA that this member was started with, if `ca.crt` was replaced since. Only called
/// if none answers with the new one.
async fn endpoint_with_previous_ca(params: &Params) -> Result<Option<String>, Failure> {
    let Some(replaced) = params.files.copy_of(&params.files.ca_file) else {
        return Ok(None);
    };
    let read = |path: &Path| std::fs::read(path).ok();
    if read(&replaced).is_none_or(|started| read(&params.files.ca_file) == Some(started)) {
        return Ok(None);
    }
    let session = Session::new(&Connection { ca_cert: Some(replaced), ..params.connection.clone() })?;
    for endpoint in session.endpoints() {
        if has_leader(&session, std::slice::from_ref(endpoint)).await.is_some() {
            return Ok(Some(endpoint.clone()));
        }
    }
    Ok(None)
}

/// Whether a member at one of the URLs has a leader; none if none answers.
async fn has_leader(session: &Session, urls: &[String]) -> Option<bool> {
    let mut found = None;
    for url in urls {
        let answer = async { session.connect(url).await?.with_deadline(session.soon()).has_leader().await };
        match answer.await {
            Ok(true) => return Some(true),
            Ok(false) => found = Some(false),
            Err(_) => {}
        }
    }
    found
}

/// Starts or restarts the process of a unit, without waiting until it serves, because the first members of a new
/// cluster serve only after others have started. Resets an earlier failure.
///
/// # Errors
///
/// Kind `io`, with the message of systemctl.
pub(crate) async fn start(params: &Params, name: &str, unit: &Unit) -> Result<(), Failure> {
    bound::mark_due(&params.name);
    if has_failed_before(unit) {
        systemctl(&["reset-failed", name])?;
    }
    // If systemd waits before an automatic restart, `start` has no effect.
    if unit.is_running() {
        exit::restart(unit, true).await?;
    } else {
        systemctl(&["start", "--no-block", name])?;
    }
    until_started(name, &unit.invocation_id).await
}

/// Waits until systemd has started a new process, or the time is over.
async fn until_started(name: &str, replaced: &str) -> Result<(), Failure> {
    let until = Instant::now() + START_TIMEOUT;
    let mut poll = etcd_cluster::polling(POLL);
    while systemd::show(name)?.invocation_id == replaced && Instant::now() < until {
        poll.tick().await;
    }
    Ok(())
}

/// Whether systemd still reports the failure of an earlier process, which could be mistaken for one of the new process.
/// That includes an inactive unit whose process was killed before it was stopped.
fn has_failed_before(unit: &Unit) -> bool {
    unit.active_state == "failed" || unit.result_failed()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    fn unit(active_state: &str, sub_state: &str) -> Unit {
        Unit {
            active_state: active_state.into(),
            sub_state: sub_state.into(),
            main_pid: u32::from(matches!(sub_state, "start" | "running")),
            unit_file_state: "enabled".into(),
            ..Unit::default()
        }
    }

    #[test]
    fn earlier_failures_are_detected() {
        let ended = |active_state: &str, result: &str| {
            has_failed_before(&Unit { active_state: active_state.into(), result: result.into(), ..Unit::default() })
        };
        assert!(ended("failed", "exit-code") && ended("inactive", "signal") && ended("activating", "exit-code"));
        assert!(!ended("inactive", "success") && !ended("inactive", "") && !ended("active", "success"));
    }

    #[test_case("inactive", "dead", false, QuorumRole::NoLeader, &[Step::Start]; "stopped")]
    #[test_case("failed", "failed", false, QuorumRole::NoLeader, &[Step::Start]; "failed")]
    #[test_case("activating", "auto-restart", false, QuorumRole::NoLeader, &[Step::Start]; "waits for an automatic restart")]
    #[test_case("activating", "auto-restart", true, QuorumRole::NoLeader, &[Step::Start]; "waits for an automatic restart, with a changed configuration")]
    #[test_case("activating", "start", true, QuorumRole::NoLeader, &[Step::RestartNotServing]; "not ready, with a changed configuration")]
    #[test_case("activating", "start-pre", false, QuorumRole::NoLeader, &[]; "not ready, without changes")]
    #[test_case("active", "running", true, QuorumRole::NoLeader, &[Step::RestartNotServing]; "without a leader, with a changed configuration")]
    #[test_case("active", "running", false, QuorumRole::NoLeader, &[]; "without a leader, without changes")]
    #[test_case("activating", "start", true, QuorumRole::Dispensable, &[Step::RestartNotServing]; "not ready, and the others are a quorum")]
    #[test_case("activating", "start", true, QuorumRole::Needed, &[]; "not ready, and the others need its vote")]
    #[test_case("active", "running", true, QuorumRole::Needed, &[]; "serves, with a changed configuration")]
    fn steps_of_the_state_started(active: &str, sub: &str, pending: bool, quorum_role: QuorumRole, wanted: &[Step]) {
        let request = Request { restarts: false, always: false, enabled: true };
        assert_eq!(steps(request, &unit(active, sub), pending, quorum_role), wanted);
    }

    proptest! {
        /// A member that is needed is restarted only on request, with a check.
        #[test]
        fn a_needed_member_is_restarted_only_on_request(restarts: bool, always: bool, pending: bool) {
            let request = Request { restarts, always, enabled: true };
            let planned = steps(request, &unit("active", "running"), pending, QuorumRole::Needed);
            let restart = restarts && (pending || always);
            prop_assert_eq!(planned, if restart { vec![Step::Restart] } else { vec![] });
        }

        /// Without a changed configuration, no member is restarted.
        #[test]
        fn no_member_is_restarted_without_changes(serves: bool) {
            let quorum_role = if serves { QuorumRole::Needed } else { QuorumRole::NoLeader };
            for sub in ["running", "start", "start-pre"] {
                let active = if sub == "running" { "active" } else { "activating" };
                let request = Request { restarts: true, always: false, enabled: true };
                prop_assert_eq!(steps(request, &unit(active, sub), false, quorum_role), vec![]);
            }
        }
    }
}
