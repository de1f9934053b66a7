//! Finds the members behind the endpoints of the command line, any of which may be a load balancer or a proxy.

use super::probe::{check_with, status};
use super::unadvertised::is_missing;
use super::{ClusterView, Health, MemberView};
use crate::client::MemberClient;
use crate::connection::Session;
use etcd_client::ResponseHeader;
use etcd_errors::{ErrorKind, Failure, refused};
use etcd_facts::hex;
use etcd_http::address::same_url;
use futures_util::future::join_all;
use std::collections::BTreeSet;

/// How many connections may be needed until a balancer that chooses at random has led to a certain member.
const BALANCED_CONNECTIONS: usize = 48;
/// After this many connections for each member that has answered, an endpoint is taken to lead to no other one.
const CONNECTIONS_PER_MEMBER: usize = 5;

/// Observes the members that were not reached again, at each endpoint that may lead to others than its advertiser.
pub(super) async fn find(session: &Session, members: &mut [MemberView]) {
    let missing = Vec::from_iter(members.iter().filter(|member| is_missing(member)).cloned());
    let endpoints = session.endpoints().iter().filter(|endpoint| may_lead_to_others(endpoint, members));
    let found = join_all(endpoints.map(|endpoint| Box::pin(behind(session, endpoint, missing.clone())))).await;
    for found in found.into_iter().flatten() {
        replace(members, found);
    }
}

/// Whether no member advertises the endpoint, or another one than its advertiser has answered there.
fn may_lead_to_others(endpoint: &str, members: &[MemberView]) -> bool {
    let mut advertisers =
        members.iter().filter(|member| member.client_urls.iter().any(|url| same_url(url, endpoint))).peekable();
    advertisers.peek().is_none()
        || advertisers.any(|member| matches!(member.health, Health::Unhealthy(ErrorKind::Conflict, _)))
}

/// The missing members that answer at this endpoint.
async fn behind(session: &Session, endpoint: &str, mut missing: Vec<MemberView>) -> Vec<MemberView> {
    let (mut found, mut answered) = (Vec::new(), BTreeSet::new());
    for made in 0..BALANCED_CONNECTIONS {
        if missing.is_empty() || made >= CONNECTIONS_PER_MEMBER * answered.len().max(1) {
            break;
        }
        let Ok(client) = session.connect_briefly(endpoint).await else { break };
        let Ok((id, _)) = status(&client).await else { break };
        answered.insert(id);
        if let Some(index) = missing.iter().position(|member| member.id == id) {
            found.extend(observe_with(session, &client, &missing[index]).await);
            missing.retain(|member| found.iter().all(|found: &MemberView| found.id != member.id));
        }
    }
    found
}

/// Checks a member on the connection that has reached it, because a new one may reach another.
async fn observe_with(session: &Session, client: &MemberClient, member: &MemberView) -> Option<MemberView> {
    let (health, status) = Box::pin(check_with(session, member, &client.with_deadline(session.soon()))).await.ok()?;
    Some(MemberView { health, status, ..member.clone() })
}

fn replace(members: &mut [MemberView], found: MemberView) {
    if let Some(member) = members.iter_mut().find(|member| member.id == found.id && is_missing(member)) {
        *member = found;
    }
}

/// The cluster ID and the member that answers through etcd's gRPC proxy, whose member list has only the proxy itself.
pub(super) async fn behind_proxy(client: &MemberClient) -> Result<(u64, MemberView), Failure> {
    let answer = client.status().await?;
    let id = answer.header().map_or(0, ResponseHeader::member_id);
    let member =
        MemberView { id, name: hex(id), client_urls: vec![client.endpoint().to_owned()], ..Default::default() };
    Ok((answer.header().map_or(0, ResponseHeader::cluster_id), member))
}

impl ClusterView {
    /// Observes the member that this client has reached, if it was not reached before.
    pub async fn include(&mut self, session: &Session, client: &MemberClient, id: u64) {
        let Some(member) = self.member(id).filter(|member| is_missing(member)) else { return };
        if let Some(found) = observe_with(session, client, member).await {
            replace(&mut self.members, found);
        }
    }

    /// Whether a gRPC proxy has hidden the member list.
    #[must_use]
    pub fn is_proxied(&self) -> bool {
        self.members.iter().all(|member| member.peer_urls.is_empty())
    }
}

impl Session {
    /// Connects to the member with this ID. Only an endpoint of the command line may be a load balancer.
    ///
    /// # Errors
    ///
    /// Fails if the URL does not answer, or only other members answer there.
    pub async fn connect_member(&self, url: &str, id: u64) -> Result<MemberClient, Failure> {
        for _ in 0..if self.only_endpoints { BALANCED_CONNECTIONS } else { 1 } {
            let client = self.connect(url).await?;
            if status(&client).await?.0 == id {
                return Ok(client);
            }
        }
        Err(refused!(MemberNotReady; "{url} does not lead to member {}", hex(id)))
    }
}
