//! Finds the leader, reads the current member list, and transfers the leadership.

use crate::client::MemberClient;
use crate::connection::Session;
use crate::guard;
use crate::view::{self, ClusterView, MemberView};
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_os::wait::Wait;
use std::time::Duration;
use tokio::time::Instant;

/// How long to wait for an election before the cluster counts as leaderless.
const ELECTION: Duration = Duration::from_secs(4);

/// A cluster, and a client to query it.
pub struct ViewWithLeader {
    /// The members. The list is current if there is a client; otherwise it is the last one that a member knows.
    pub view: ClusterView,
    /// A client for the leader, or for a follower if the leader cannot be reached from here. `None` if there is no leader.
    pub client: Option<MemberClient>,
}

/// Observes the cluster, and waits for an election if there is no leader.
///
/// # Errors
///
/// Fails if no endpoint answers. The message contains the cause for each endpoint.
pub async fn find(session: &Session) -> Result<ViewWithLeader, Failure> {
    let patience = session.deadline().min(Instant::now() + ELECTION);
    let ask = async || {
        let view = Box::pin(ClusterView::observe(session)).await?;
        let client = Box::pin(attempt(session, &view)).await;
        Ok::<_, Failure>((view, client))
    };

    let found = Wait::deadline(patience).until(ask, |found| match found {
        Ok((_, client)) => matches!(client, Ok(Some(_))),
        // Without a leader, logins fail, and with them even the request for an old member list.
        Err(failure) => failure.kind != ErrorKind::NoLeader,
    });
    let (view, client) = found.await?;
    Ok(ViewWithLeader { view, client: client? })
}

/// Connects to the leader. Returns `None` if its member list differs from the view.
async fn attempt(session: &Session, view: &ClusterView) -> Result<Option<MemberClient>, Failure> {
    let Some(url) = view.leader_url() else { return Ok(None) };
    // If the leader cannot be reached from here, a follower forwards the calls.
    let client = match session.connect(url).await {
        Ok(client) => client,
        Err(_) => session.connect(&view.endpoint).await?,
    };
    let listed = list(&client).await?;
    let is_in_view = |listed: &MemberView| {
        view.member(listed.id).is_some_and(|member| {
            member.name == listed.name && member.peer_urls == listed.peer_urls && member.is_learner == listed.is_learner
        })
    };
    Ok((listed.len() == view.members.len() && listed.iter().all(is_in_view)).then_some(client))
}

/// The current member list. The health of its members is not checked.
///
/// # Errors
///
/// Fails if the member has no leader, or does not answer.
pub async fn list(client: &MemberClient) -> Result<Vec<MemberView>, Failure> {
    client.read_linearizable().await?;
    Ok(client.member_list().await?.members().iter().map(MemberView::listed).collect())
}

/// If this member is the leader, transfers the leadership to another voter. Returns whether it did: a single member has no successor.
///
/// # Errors
///
/// Fails if the leader rejects the transfer, or it does not finish in time.
pub async fn hand_over(session: &Session, view: &ClusterView, id: u64) -> Result<bool, Failure> {
    match guard::successor(view, id) {
        Some(successor) if view.leader == Some(id) => {
            Ok(Box::pin(step_down(session, view, id, successor)).await?.is_some())
        }
        _ => Ok(false),
    }
}

/// Transfers the leadership to a member. Returns whether it did: there may be no other leader whose address is known.
///
/// # Errors
///
/// Fails if the leader rejects the transfer, or it does not finish in time.
pub async fn transfer(session: &Session, view: &ClusterView, to: u64) -> Result<bool, Failure> {
    let Some(mut leader) = view.leader.filter(|leader| *leader != to) else { return Ok(false) };
    while leader != to {
        let Some(elected) = Box::pin(step_down(session, view, leader, to)).await? else { return Ok(false) };
        leader = elected;
    }
    Ok(true)
}

/// Asks the leader to transfer the leadership. Returns the new leader, which is another one than `to` if that loses its election.
/// `None` if the leader's address is not known.
async fn step_down(session: &Session, view: &ClusterView, leader: u64, to: u64) -> Result<Option<u64>, Failure> {
    let Some(url) = view.member(leader).and_then(|member| member.reached_at().first()) else { return Ok(None) };
    let label = view.label(to);
    let client = session.connect(url).await?;
    let what = format!("transfer the leadership to {label}");
    let elected = async {
        // A login fails during the election.
        let ask = async || Some(view::status(&client).await.ok()?.1.leader).filter(|id| ![0, leader].contains(id));
        let wait = Wait::deadline(session.deadline()).every(Duration::from_millis(20));
        if let Some(elected) = wait.until(ask, Option::is_some).await {
            return Ok(Some(elected));
        }
        let msg = format!(
            "the leadership was not transferred to {label} in time, and nothing else was done: run the same command again"
        );
        Err(Failure::new(Fault::Timeout, msg))
    };
    // etcd answers only once `to` leads, so never if another member is elected.
    tokio::select! {
        biased;
        Err(failure) = Box::pin(client.call(&what, async |mut etcd| etcd.move_leader(to).await)) => Err(failure),
        elected = Box::pin(elected) => elected,
    }
}
