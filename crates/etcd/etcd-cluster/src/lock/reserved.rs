//! A lock that outlasts its process, for work that takes several tasks. Nobody renews its lease, so that is long, and a
//! later call with the same operation and member takes it over.

pub use super::acquire::Reservation;
use super::acquire::{self, Acquired};
use super::holder::{Holder, LASTS, Purpose};
use super::renewed::anywhere;
use crate::claim;
use crate::connection::Session;
use etcd_errors::Failure;
use etcd_facts::hex;

/// Reserves the lock. Waits for it until the session's deadline.
pub async fn reserve(session: &Session, purpose: Purpose<'_>, reservation: Reservation) -> Result<(), Failure> {
    match acquire::lease(&session.avoiding(purpose.avoid), purpose, Some(reservation)).await? {
        Acquired::Held(_) => Ok(()),
        Acquired::Unavailable { reason, .. } => Err(reason),
    }
}

/// Releases the lock, if it is reserved for this purpose. Returns `false` if no member answers; it then expires by itself.
pub async fn release(session: &Session, purpose: Purpose<'_>) -> bool {
    end_if(&session.avoiding(purpose.avoid), |holder| holder.has_purpose(purpose)).await
}

/// Releases the lock of a member with these client URLs that is down, so that it can be repaired or removed. The guards of all other
/// runs see that it is down, and its own run reserves again before it goes on.
pub async fn cancel(session: &Session, member_id: u64, urls: &[String]) {
    end_if(&session.avoiding(urls), |holder| holder.member_id == Some(hex(member_id))).await;
}

async fn end_if(session: &Session, is_meant: impl Fn(&Holder) -> bool) -> bool {
    anywhere(session, LASTS, async |client| match Holder::read(&client).await? {
        Some(holder) if is_meant(&holder) => claim::give_back(&client, holder.lease).await,
        _ => Ok(()),
    })
    .await
}
