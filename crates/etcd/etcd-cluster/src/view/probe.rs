//! Asks one member for its status and its health.

use super::{Health, MemberView};
use crate::client::MemberClient;
use crate::connection::Session;
use etcd_client::ResponseHeader;
use etcd_errors::{ErrorKind, Failure, refused};
use etcd_facts::{EndpointStatus, hex};

/// These kinds take precedence, because a cluster that rejects this client must not look like one that is down.
pub(super) fn shuts_out(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::Auth | ErrorKind::Tls)
}

pub(super) async fn observe_member(session: &Session, mut view: MemberView) -> MemberView {
    if view.client_urls.is_empty() {
        return view;
    }
    let checked = tokio::time::timeout(session.dial_timeout() * 2, check(session, &view)).await;
    (view.health, view.status) = checked.unwrap_or_else(|_| {
        (Health::Unhealthy(ErrorKind::Timeout, format!("{} does not answer in time", view.client_urls.join(","))), None)
    });
    view
}

async fn check(session: &Session, member: &MemberView) -> (Health, Option<EndpointStatus>) {
    let mut trouble: Option<Failure> = None;
    for url in &member.client_urls {
        // Another URL may work.
        let checked = async { check_with(session, member, &session.connect(url).await?).await };
        match Box::pin(checked).await {
            Ok(found) => return found,
            Err(failure) if trouble.as_ref().is_some_and(|kept| shuts_out(kept.kind) && kept.kind != failure.kind) => {}
            Err(failure) => trouble = Some(failure),
        }
    }
    (trouble.map_or(Health::Unstarted, unhealthy), None)
}

/// Fails if the member cannot be queried on this connection.
pub(super) async fn check_with(
    session: &Session,
    member: &MemberView,
    client: &MemberClient,
) -> Result<(Health, Option<EndpointStatus>), Failure> {
    let url = client.endpoint();
    let read =
        async { if member.is_learner { client.read_serializable().await } else { client.read_linearizable().await } };
    // Without a leader, the read fails at once, but a status call that needs a login would wait for one.
    let (read, status) = tokio::join!(read, async { status(&client.with_deadline(session.soon())).await });
    let ((id, status), read) = match (status, read) {
        (Ok(status), read) => (status, read),
        (Err(_), Err(failure)) if failure.kind == ErrorKind::NoLeader => return Ok((unhealthy(failure), None)),
        (Err(failure), _) => return Err(failure),
    };
    if id != member.id {
        return Err(refused!(MemberNotReady; "{url} belongs to another member ({})", hex(id)));
    }
    Ok((serving(client, &status, read), Some(status)))
}

fn unhealthy(failure: Failure) -> Health {
    Health::Unhealthy(failure.kind, failure.msg)
}

/// A member is healthy if it has a leader and answers the read. Alarms belong to the cluster, and are ignored here.
fn serving(client: &MemberClient, status: &EndpointStatus, read: Result<(), Failure>) -> Health {
    if status.leader == 0 {
        return Health::Unhealthy(ErrorKind::NoLeader, format!("{} has no leader", client.endpoint()));
    }
    read.map_or_else(unhealthy, |()| Health::Healthy)
}

/// The ID and the status of the client's member.
///
/// # Errors
///
/// Fails if the member does not answer.
pub async fn status(client: &MemberClient) -> Result<(u64, EndpointStatus), Failure> {
    let answer = client.status().await?;
    let id = answer.header().map_or(0, ResponseHeader::member_id);
    let downgrade = answer.downgrade_info().filter(|info| info.enabled());
    let status = EndpointStatus {
        endpoint: client.endpoint().to_owned(),
        version: answer.version().to_owned(),
        db_size: answer.db_size(),
        db_size_in_use: answer.raft_used_db_size(),
        leader: answer.leader(),
        raft_term: answer.raft_term(),
        raft_index: answer.raft_index(),
        raft_applied_index: answer.raft_applied_index(),
        errors: answer.errors().to_vec(),
        downgrade_to: downgrade.map(|info| info.target_version().to_owned()),
    };
    Ok((id, status))
}
