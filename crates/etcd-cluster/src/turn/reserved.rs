//! A turn that outlasts its process, for work that takes several tasks. Nobody renews its lease, so that is long, and a
//! later call with the same operation and member takes it over.

use super::{Asked, LASTS, Purpose, anywhere, described, holder, wait_for};
use crate::claim;
use crate::connection::Session;
use ansible_protocol::Failure;
use etcd_client::KeyValue;
use std::time::Duration;

impl Purpose<'_> {
    pub(super) fn is_that_of(&self, held: &KeyValue) -> bool {
        let holder = described(held);
        holder["operation"] == self.operation && holder["member"] == self.member
    }
}

/// Has the turn for this long from now. Waits for it until the session's deadline.
///
/// # Errors
///
/// Like [`super::take`], and also if the cluster accepts no claims.
pub async fn reserve(session: &Session, purpose: Purpose<'_>, lasts: Duration) -> Result<(), Failure> {
    match wait_for(&session.avoiding(purpose.avoid), purpose, Some(lasts)).await? {
        Asked::Mine(_) => Ok(()),
        Asked::Untaken { reason, .. } => Err(reason),
    }
}

/// Ends the turn, if it is reserved for this purpose. Returns `false` if no member answers; it then expires by itself.
pub async fn release(session: &Session, purpose: Purpose<'_>) -> bool {
    anywhere(&session.avoiding(purpose.avoid), LASTS, async |client| match holder(&client).await? {
        Some(held) if purpose.is_that_of(&held) => claim::give_back(&client, held.lease()).await,
        _ => Ok(()),
    })
    .await
}
