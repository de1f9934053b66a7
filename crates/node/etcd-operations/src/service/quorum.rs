//! Whether the quorum depends on a member.
//!
//! A member that serves is restarted only after a check that the others do not need it. A member that does not serve,
//! and whose configuration has changed, is restarted at once, because its old configuration may be the cause. While the
//! others have a leader, only one member restarts at a time, and the others must be a quorum without it. If no member
//! has a leader, all restart together.

use super::local::LocalMember;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::guard::quorum;
use etcd_cluster::view::ClusterView;
use etcd_errors::{Failure, Fault, Playbook};
use etcd_host::supervisor::{ProcessPhase, SupervisedState};
use etcd_os::wait::Wait;
use std::path::Path;
use std::time::Duration;

/// The minimum time to wait for the end of an election.
const ELECTION: Duration = Duration::from_secs(5);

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

/// Determines whether the quorum depends on this member, which runs with an older configuration. A member that has
/// served and does not answer us, for example because its certificate has expired, may still have a leader, so it
/// counts as needed unless a restart is forced.
///
/// # Errors
///
/// Kind `tls` if members answer only with the CA that this one was started with. After a restart it would trust only
/// the new one, and members would reject each other.
pub async fn quorum_role(
    member: &LocalMember,
    state: &SupervisedState,
    session: &Session,
) -> Result<QuorumRole, Failure> {
    let answered = if state.phase == ProcessPhase::Ready { follows(member, session).await } else { None };
    if answered == Some(true) {
        return Ok(QuorumRole::Needed);
    }
    let at_most = if member.force { QuorumRole::NoLeader } else { QuorumRole::Needed };
    // A member without a connection to its peers has no leader, but they may have one.
    match ClusterView::observe(&session.avoiding(&member.own_urls())).await {
        Ok(view) if view.leader.is_some() => match role_in(&view, member.stored_id()) {
            QuorumRole::Needed => Ok(at_most),
            quorum_role => Ok(quorum_role),
        },
        Ok(_) => Ok(QuorumRole::NoLeader),
        // Without a leader, logging in is impossible, but members still report that they have none.
        Err(failure) => match has_leader(session, session.endpoints()).await.or(answered) {
            Some(true) => Ok(at_most),
            Some(false) => Ok(QuorumRole::NoLeader),
            None => {
                refuse_replaced_ca(member, &failure).await?;
                Ok(if state.phase == ProcessPhase::Ready { at_most } else { QuorumRole::NoLeader })
            }
        },
    }
}

/// Whether the member itself has a leader, after waiting for an election; none if it does not answer.
async fn follows(member: &LocalMember, session: &Session) -> Option<bool> {
    // A member waits for up to twice its election timeout before it starts an election.
    let wait = Wait::timeout(ELECTION.max(member.started().election_timeout * 3));
    wait.until(async || has_leader(session, &member.own_urls()).await, |answer| *answer != Some(false)).await
}

/// Whether the other members keep writing while this one, which does not serve, restarts.
pub async fn is_dispensable(member: &LocalMember, session: &Session) -> bool {
    let id = member.stored_id();
    let others = ClusterView::observe_others(&session.avoiding(&member.own_urls()), id).await;
    others.is_ok_and(|view| view.leader.is_some() && role_in(&view, id) == QuorumRole::Dispensable)
}

/// Whether members with a leader need this one, which does not serve. Pure.
fn role_in(view: &ClusterView, id: Option<u64>) -> QuorumRole {
    let voters = view.voters().count();
    let others = view.voters().filter(|member| Some(member.id) != id && member.health.is_healthy()).count();
    // With the alarm CORRUPT, no member is restarted before it is known which data is right.
    if others >= quorum(voters) && view.corruption().is_none() { QuorumRole::Dispensable } else { QuorumRole::Needed }
}

/// Fails if `ca.crt` was replaced, and an endpoint answers with the CA that this member was started with. Only called if none answers
/// with the new one, which has ended in `failure`.
async fn refuse_replaced_ca(member: &LocalMember, failure: &Failure) -> Result<(), Failure> {
    let Some(replaced) = member.files.copy_of(&member.files.ca_file) else { return Ok(()) };
    let read = |path: &Path| std::fs::read(path).ok();
    if read(&replaced).is_none_or(|started| read(&member.files.ca_file) == Some(started)) {
        return Ok(());
    }

    let session = Session::new(&Connection { ca_cert: Some(replaced), ..member.connection.clone() })?;
    for endpoint in session.endpoints() {
        if has_leader(&session, std::slice::from_ref(endpoint)).await.is_some() {
            let (host, ca_file) = (&member.host, member.files.ca_file.display());
            let msg = format!(
                "etcd on {host} is not restarted, because {ca_file} was replaced, but the certificate of {endpoint} was issued by the \
                 previous CA, so members would reject each other after a restart ({failure}); issue certificates for all members first: {}",
                Playbook::Etcd.run().tag("etcd_cert")
            );
            return Err(Failure::new(Fault::Tls, msg));
        }
    }
    Ok(())
}

/// Whether a member at one of the URLs has a leader; none if none answers.
async fn has_leader(session: &Session, urls: &[String]) -> Option<bool> {
    let mut found = None;
    for url in urls {
        let answer = async { session.connect_briefly(url).await?.has_leader().await };
        match answer.await {
            Ok(true) => return Some(true),
            Ok(false) => found = Some(false),
            Err(_) => {}
        }
    }
    found
}
