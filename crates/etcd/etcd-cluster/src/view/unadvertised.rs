//! Finds members at the endpoints of the session when their client URLs do not lead to them.
//!
//! A member may advertise `localhost`, `0.0.0.0`, or a name that only its clients resolve. etcdctl ignores these URLs.

use super::probe::{observe_member, status};
use super::{Health, MemberView};
use crate::connection::Session;
use etcd_errors::ErrorKind;
use etcd_http::address::same_url;
use tokio::task::JoinSet;

/// Observes the members that were not reached again, at the endpoints that no member advertises.
pub(super) async fn find(session: &Session, members: &mut [MemberView]) {
    let missing: Vec<MemberView> = members.iter().filter(|member| is_missing(member)).cloned().collect();
    if missing.is_empty() {
        return;
    }
    let mut tasks = JoinSet::new();
    for endpoint in session.endpoints() {
        if !members.iter().flat_map(|member| &member.client_urls).any(|url| same_url(url, endpoint)) {
            tasks.spawn(observe_at(session.clone(), endpoint.clone(), missing.clone()));
        }
    }
    for found in tasks.join_all().await.into_iter().flatten() {
        if let Some(member) = members.iter_mut().find(|member| member.id == found.id) {
            (member.health, member.status) = (found.health, found.status);
        }
    }
}

/// A member that has no leader, or rejects the login, was reached.
pub(super) fn is_missing(member: &MemberView) -> bool {
    let Health::Unhealthy(kind, _) = member.health else { return false };
    member.status.is_none() && !matches!(kind, ErrorKind::NoLeader | ErrorKind::Auth)
}

/// The member that answers at this endpoint, if it is one of the missing ones.
async fn observe_at(session: Session, endpoint: String, missing: Vec<MemberView>) -> Option<MemberView> {
    let client = session.connect_briefly(&endpoint).await.ok()?;
    let (id, _) = status(&client).await.ok()?;
    let member = missing.into_iter().find(|member| member.id == id)?;
    Some(observe_member(&session, MemberView { client_urls: vec![endpoint], ..member }).await)
}
