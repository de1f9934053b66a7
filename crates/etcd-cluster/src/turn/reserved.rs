//! A turn that outlasts its process, for work that takes several tasks. Nobody renews its lease, so that is long, and a
//! later call with the same operation and member takes it over.

use super::{Asked, LASTS, Purpose, anywhere, described, holder, wait_for};
use crate::client::MemberClient;
use crate::connection::Session;
use crate::{claim, hex};
use ansible_protocol::Failure;
use etcd_client::KeyValue;
use std::time::Duration;

/// What a turn is reserved with.
#[derive(Clone, Copy, Debug)]
pub struct Reservation {
    /// How long it lasts from now.
    pub lasts: Duration,
    /// The member that will go down, if its ID is known.
    pub member_id: Option<u64>,
}

impl Purpose<'_> {
    pub(super) fn is_that_of(&self, held: &KeyValue) -> bool {
        let holder = described(held);
        holder["operation"] == self.operation && holder["member"] == self.member
    }
}

/// Whether it is reserved for a member that the cluster does not have, as after a restore or `force-new-cluster`.
pub(super) async fn is_orphaned(client: &MemberClient, held: &KeyValue) -> Result<bool, Failure> {
    let holder = described(held);
    let Some(id) = holder["member_id"].as_str() else { return Ok(false) };
    Ok(client.member_list().await?.members().iter().all(|member| hex(member.id()) != id))
}

/// Reserves the turn. Waits for it until the session's deadline.
///
/// # Errors
///
/// Like [`super::take`], and also if the cluster accepts no claims.
pub async fn reserve(session: &Session, purpose: Purpose<'_>, reservation: Reservation) -> Result<(), Failure> {
    match wait_for(&session.avoiding(purpose.avoid), purpose, Some(reservation)).await? {
        Asked::Mine(_) => Ok(()),
        Asked::Untaken { reason, .. } => Err(reason),
    }
}

/// Ends the turn, if it is reserved for this purpose. Returns `false` if no member answers; it then expires by itself.
pub async fn release(session: &Session, purpose: Purpose<'_>) -> bool {
    end_if(&session.avoiding(purpose.avoid), |held| purpose.is_that_of(held)).await
}

/// Ends the turn of a member with these client URLs that is down, so that it can be repaired or removed. The guards of all other
/// runs see that it is down, and its own run reserves again before it goes on.
pub async fn cancel(session: &Session, member_id: u64, urls: &[String]) {
    end_if(&session.avoiding(urls), |held| described(held)["member_id"] == hex(member_id)).await;
}

async fn end_if(session: &Session, is_meant: impl Fn(&KeyValue) -> bool) -> bool {
    anywhere(session, LASTS, async |client| match holder(&client).await? {
        Some(held) if is_meant(&held) => claim::give_back(&client, held.lease()).await,
        _ => Ok(()),
    })
    .await
}
