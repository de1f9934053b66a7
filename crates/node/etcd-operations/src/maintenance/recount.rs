//! Makes a member count the bytes that its database has in use.
//!
//! It counts at each commit, and the pages that a compaction has freed are in use for two more commits. Without clients, or with
//! `NOSPACE`, no write causes those.

use crate::maintenance::leader::find_leader;
use crate::member::calls;
use etcd_cluster::connection::Session;
use etcd_cluster::view::{self, MemberView};
use etcd_errors::Failure;
use etcd_facts::EndpointStatus;

const WHAT: &str = "commit the database";

/// The member's status after a commit that changes no data. A hash forces one.
pub(super) async fn status(session: &Session, member: &MemberView) -> Result<EndpointStatus, Failure> {
    let skips_empty_commits = member.version().is_some_and(|version| version.series() == (3, 4));
    if skips_empty_commits {
        store_leader_again(session).await?;
    }
    let client = session.connect(member.reached_at().first().map_or("", String::as_str)).await?;
    client.call(WHAT, async |mut etcd| etcd.hash().await).await?;
    Ok(view::status(&client).await?.1)
}

/// Gives the leader the peer URLs that it has. All members store that, also with `NOSPACE`, and nothing is left to undo.
/// It must be a voter, because etcd 3.4 lists an updated learner as one.
async fn store_leader_again(session: &Session) -> Result<(), Failure> {
    let (view, client) = find_leader(session).await?;
    let Some(leader) = view.leader.and_then(|id| view.member(id)) else { return Ok(()) };
    // After a rejection, the count stays too high, which is safe.
    calls::update(&client, WHAT, leader.id, &leader.peer_urls).await.map(drop)
}
