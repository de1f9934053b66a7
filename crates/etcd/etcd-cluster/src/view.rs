//! The view of a cluster: one member list, and the health of each member.

/// Members behind a load balancer or a proxy.
mod balanced;
/// Members that do not answer where they advertise.
mod unadvertised;

use crate::alarms::{self, Alarm};
use crate::client::{AuthState, MemberClient};
use crate::connection::Session;
use crate::errors::is_refused_by_learner;
use crate::membership::Peer;
use etcd_client::{Member, MemberListResponse, ResponseHeader};
use etcd_config::version::Version;
use etcd_errors::{ErrorKind, Failure, Fault, refused};
pub use etcd_facts::Status;
use etcd_facts::{AlarmKind, Live, LiveMember, Trouble, hex};
use std::collections::BTreeMap;

const STALLED: &str = "answers reads, but completes no write, as when disks hang, or after a start with a log that was deleted or cut; in \
     that case, stop it, and salvage its data";

/// The health of a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Health {
    /// The member serves requests.
    Healthy,
    /// The member was added, and has never started.
    Unstarted,
    /// The member does not serve. Contains the kind of error and the message.
    Unhealthy(ErrorKind, String),
}

impl Health {
    /// Whether the member serves requests.
    #[must_use]
    pub fn is_healthy(&self) -> bool {
        *self == Self::Healthy
    }
}

/// A member of the cluster.
#[derive(Clone, Debug)]
pub struct MemberView {
    /// The member ID.
    pub id: u64,
    /// The member name. Empty until the member has started.
    pub name: String,
    /// The advertised peer URLs.
    pub peer_urls: Vec<String>,
    /// The advertised client URLs. Empty until the member has started.
    pub client_urls: Vec<String>,
    /// Whether the member is a learner, which does not vote.
    pub is_learner: bool,
    /// The health.
    pub health: Health,
    /// The reported status. `None` if the member does not answer.
    pub status: Option<Status>,
}

impl MemberView {
    /// The member as it is in the list, before it is queried.
    pub(crate) fn listed(member: &Member) -> Self {
        Self {
            id: member.id(),
            name: member.name().to_owned(),
            peer_urls: member.peer_urls().to_vec(),
            client_urls: member.client_urls().to_vec(),
            is_learner: member.is_learner(),
            health: Health::Unstarted,
            status: None,
        }
    }

    /// The URLs at which to connect to it: the one at which it has answered, or else those that it advertises. Some of these, such as
    /// one with `localhost`, may lead to another member.
    #[must_use]
    pub fn reached_at(&self) -> &[String] {
        self.status.as_ref().map_or(&self.client_urls, |status| std::slice::from_ref(&status.endpoint))
    }

    /// The version that the member reports.
    #[must_use]
    pub fn version(&self) -> Option<Version> {
        self.status.as_ref()?.version.parse().ok()
    }

    /// Whether the member is a voter.
    #[must_use]
    pub fn is_voter(&self) -> bool {
        !self.is_learner
    }

    /// `etcd-2 (2b598bfbc0ad43e2)`, or the peer URL of a member that has no name yet.
    #[must_use]
    pub fn label(&self) -> String {
        let name = if self.name.is_empty() { self.peer_urls.join(",") } else { self.name.clone() };
        format!("{name} ({})", hex(self.id))
    }

    /// The label and the health, as in `etcd-2 (2b598bfbc0ad43e2) is down (REASON)`.
    #[must_use]
    pub fn trouble(&self) -> String {
        Peer::from(self).trouble()
    }

    /// The member for module results. `corrupt` is whether a `CORRUPT` alarm names it.
    #[must_use]
    pub fn facts(&self, corrupt: bool) -> LiveMember {
        LiveMember {
            id: hex(self.id),
            name: self.name.clone(),
            peer_urls: self.peer_urls.clone(),
            client_urls: self.client_urls.clone(),
            is_learner: self.is_learner,
            started: self.health != Health::Unstarted,
            healthy: self.health.is_healthy(),
            corrupt,
            error: match &self.health {
                Health::Unhealthy(kind, reason) => {
                    Some(Trouble { kind: *kind, reason: reason.clone(), needs_certificate: false })
                }
                Health::Healthy | Health::Unstarted => None,
            },
            status: self.status.clone(),
        }
    }
}

/// The view of a cluster.
#[derive(Clone, Debug)]
pub struct ClusterView {
    /// The cluster ID.
    pub id: u64,
    /// The members, sorted by name.
    pub members: Vec<MemberView>,
    /// The member ID of the leader.
    pub leader: Option<u64>,
    /// Whether authentication is enabled. `None` if that is unknown.
    pub auth: Option<AuthState>,
    /// The endpoint that returned the member list.
    pub endpoint: String,
}

impl ClusterView {
    /// Reads the member list from the first endpoint that answers, then queries all members concurrently.
    ///
    /// Without a leader, the list may be old, and no member counts as healthy.
    ///
    /// # Errors
    ///
    /// Fails if no endpoint returns a member list. The message contains the cause for each endpoint.
    pub async fn observe(session: &Session) -> Result<Self, Failure> {
        // In a box, because an unoptimized upgrade would otherwise exceed the stack of a thread.
        Box::pin(Self::observe_others(session, None)).await
    }

    /// The same without querying one member, which would not answer before the timeout. It counts as unstarted.
    pub async fn observe_others(session: &Session, silent: Option<u64>) -> Result<Self, Failure> {
        let (client, list) = list_from_any(session).await?;
        let mut auth = client.with_deadline(session.soon()).auth_state().await;
        let mut id = list.header().map_or(0, ResponseHeader::cluster_id);
        let mut listed = Vec::from_iter(list.members().iter().map(MemberView::listed));
        if session.only_endpoints && listed.iter().all(|member| member.id == 0) {
            let (cluster_id, member) = Box::pin(balanced::behind_proxy(&client)).await?;
            (id, listed) = (cluster_id, vec![member]);
        }

        let mut tasks = tokio::task::JoinSet::new();
        for member in listed {
            let session = session.clone();
            tasks.spawn(async move {
                if silent == Some(member.id) { member } else { observe_member(&session, member).await }
            });
        }
        let mut members = tasks.join_all().await;
        if session.only_endpoints {
            Box::pin(balanced::find(session, &mut members)).await;
        } else {
            unadvertised::find(session, &mut members).await;
        }
        // That request goes through the log, unlike the reads. So it shows a member that takes no writes.
        let is_late =
            |auth: &Result<_, Failure>| auth.as_ref().is_err_and(|failure| failure.kind == ErrorKind::Timeout);
        let answering = list.header().map(ResponseHeader::member_id);
        if let Some(member) =
            members.iter_mut().find(|member| Some(member.id) == answering && member.health.is_healthy())
            && is_late(&auth)
            && !session.dial_timeout().is_zero()
        {
            auth = client.with_deadline(session.soon()).auth_state().await;
            if is_late(&auth) {
                member.health = Health::Unhealthy(ErrorKind::Timeout, format!("{} {STALLED}", client.endpoint()));
            }
        }

        members.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        let leader = majority_leader(&members);
        Ok(Self { id, members, leader, auth: auth.ok(), endpoint: client.endpoint().to_owned() })
    }

    /// Finds a member by its ID.
    #[must_use]
    pub fn member(&self, id: u64) -> Option<&MemberView> {
        self.members.iter().find(|member| member.id == id)
    }

    /// The label of the member with this ID, or only the ID if there is none.
    #[must_use]
    pub fn label(&self, id: u64) -> String {
        self.member(id).map_or_else(|| hex(id), MemberView::label)
    }

    /// The voters.
    pub fn voters(&self) -> impl Iterator<Item = &MemberView> {
        self.members.iter().filter(|member| member.is_voter())
    }

    /// The URL of the leader, or else the endpoint of this view. `None` if there is no leader.
    #[must_use]
    pub fn leader_url(&self) -> Option<&String> {
        Some(self.member(self.leader?).and_then(|member| member.reached_at().first()).unwrap_or(&self.endpoint))
    }

    /// The active alarms.
    #[must_use]
    pub fn alarms(&self) -> Vec<Alarm> {
        alarms::among(self.members.iter().filter_map(|member| member.status.as_ref()).flat_map(|status| &status.errors))
    }

    /// Describes the `CORRUPT` alarm for messages. `None` if it is not active.
    #[must_use]
    pub fn corruption(&self) -> Option<String> {
        let named = |alarm: Alarm| alarm.member_id.map(|id| self.label(id));
        let alarms: Vec<Alarm> = self.alarms().into_iter().filter(|alarm| alarm.kind == AlarmKind::Corrupt).collect();
        if alarms.is_empty() {
            return None;
        }
        let named: Vec<String> = alarms.into_iter().filter_map(named).collect();
        let of = if named.is_empty() { "which names no member".to_owned() } else { format!("of {}", named.join(", ")) };
        Some(format!("cluster {} has the alarm CORRUPT, {of}", hex(self.id)))
    }

    /// Whether a `CORRUPT` alarm names this member. That does not affect its health: it may still serve, and etcd may
    /// name the wrong member.
    #[must_use]
    pub fn is_corrupt(&self, id: u64) -> bool {
        self.alarms().iter().any(|alarm| alarm.kind == AlarmKind::Corrupt && alarm.member_id == Some(id))
    }

    /// The member with this ID for module results.
    #[must_use]
    pub fn member_facts(&self, id: u64) -> Option<LiveMember> {
        self.member(id).map(|member| member.facts(self.is_corrupt(id)))
    }

    /// The cluster for module results. Fields that need further queries are `None`.
    #[must_use]
    pub fn facts(&self) -> Live {
        let alarm = |alarm: Alarm| etcd_facts::Alarm { kind: alarm.kind, member_id: alarm.member_id.map(hex) };
        Live {
            id: hex(self.id),
            leader: self.leader.map(hex),
            auth: self.auth,
            endpoint: self.endpoint.clone(),
            members: self.members.iter().map(|member| member.facts(self.is_corrupt(member.id))).collect(),
            alarms: self.alarms().into_iter().map(alarm).collect(),
            ..Live::default()
        }
    }
}

/// Whether a learner rejected the token with this error. From 3.6.12 on, learners require a login but do not accept
/// one, and they do not know tokens from before they joined. A new token from a voter reaches them through the leader.
#[must_use]
pub fn wants_new_login(trouble: &str) -> bool {
    is_refused_by_learner(trouble)
}

async fn list_from_any(session: &Session) -> Result<(MemberClient, MemberListResponse), Failure> {
    let mut causes = Vec::new();

    let mut stale = None;
    for endpoint in session.endpoints() {
        let attempt = async {
            let client = session.connect(endpoint).await?;
            // Members return their member list however old it is. The linearizable read fails if it may be old.
            let both = async {
                client.read_linearizable().await?;
                client.member_list().await
            };
            let listed = tokio::time::timeout(session.dial_timeout(), both).await;
            match listed.unwrap_or_else(|_| Err(Failure::new(Fault::NoLeader, format!("{endpoint} has no leader")))) {
                Ok(list) => Ok((client, list)),
                Err(failure) => {
                    // Without a leader, this member still returns its last list. Another endpoint may have a current one.
                    if let Ok(list) = client.with_deadline(session.soon()).member_list().await {
                        stale.get_or_insert((client, list));
                    }
                    Err(failure)
                }
            }
        };
        match attempt.await {
            Ok(found) => return Ok(found),
            Err(failure) => causes.push(failure),
        }
    }
    stale.ok_or_else(|| Failure::joined(causes, shuts_out))
}

/// These kinds take precedence, because a cluster that rejects this client must not look like one that is down.
fn shuts_out(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::Auth | ErrorKind::Tls)
}

async fn observe_member(session: &Session, mut view: MemberView) -> MemberView {
    if view.client_urls.is_empty() {
        return view;
    }
    let checked = tokio::time::timeout(session.dial_timeout() * 2, check(session, &view)).await;
    (view.health, view.status) = checked.unwrap_or_else(|_| {
        (Health::Unhealthy(ErrorKind::Timeout, format!("{} does not answer in time", view.client_urls.join(","))), None)
    });
    view
}

async fn check(session: &Session, member: &MemberView) -> (Health, Option<Status>) {
    let mut trouble: Option<Failure> = None;
    for url in &member.client_urls {
        match Box::pin(check_at(session, member, url)).await {
            Ok(found) => return found,
            Err(failure) => {
                let before = trouble.as_ref().map(|trouble| trouble.kind);
                if before.is_none_or(|kind| !shuts_out(kind) || kind == failure.kind) {
                    trouble = Some(failure);
                }
            }
        }
    }
    (trouble.map_or(Health::Unstarted, unhealthy), None)
}

/// Fails if the member cannot be queried at this URL. Another URL may work.
async fn check_at(session: &Session, member: &MemberView, url: &str) -> Result<(Health, Option<Status>), Failure> {
    check_with(session, member, &session.connect(url).await?).await
}

/// Fails if the member cannot be queried on this connection.
async fn check_with(
    session: &Session,
    member: &MemberView,
    client: &MemberClient,
) -> Result<(Health, Option<Status>), Failure> {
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

/// The failure of an action that needs a member with this [`Health::Unhealthy`].
#[must_use]
pub fn not_serving(kind: ErrorKind, reason: &str) -> Failure {
    let failure = match kind {
        ErrorKind::Conflict | ErrorKind::QuorumRisk | ErrorKind::VersionGate => refused!(MemberNotReady; "{reason}"),
        _ => Failure::new(Fault::Unreachable, reason),
    };
    Failure { kind, ..failure }
}

fn unhealthy(failure: Failure) -> Health {
    Health::Unhealthy(failure.kind, failure.msg)
}

/// A member is healthy if it has a leader and answers the read. Alarms belong to the cluster, and are ignored here.
fn serving(client: &MemberClient, status: &Status, read: Result<(), Failure>) -> Health {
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
pub async fn status(client: &MemberClient) -> Result<(u64, Status), Failure> {
    let answer = client.call("read the status", async |mut etcd| etcd.status().await).await?;
    let id = answer.header().map_or(0, ResponseHeader::member_id);
    let status = Status {
        endpoint: client.endpoint().to_owned(),
        version: answer.version().to_owned(),
        db_size: answer.db_size(),
        db_size_in_use: answer.raft_used_db_size(),
        leader: answer.leader(),
        raft_term: answer.raft_term(),
        raft_index: answer.raft_index(),
        raft_applied_index: answer.raft_applied_index(),
        errors: answer.errors().to_vec(),
        downgrade_to: answer
            .downgrade_info()
            .filter(|info| info.enabled())
            .map(|info| info.target_version().to_owned()),
    };
    Ok((id, status))
}

/// The leader according to most of the members that answer; if there is a tie, according to the newest raft term.
///
/// A member that the others cannot reach may have a newer term than they have: etcd 3.4 starts elections that it cannot win.
fn majority_leader(members: &[MemberView]) -> Option<u64> {
    elected(members.iter().filter_map(|member| member.status.as_ref()).map(|status| (status.leader, status.raft_term)))
}

/// The same, from each member's leader (0 without one) and term.
fn elected(answers: impl Iterator<Item = (u64, u64)>) -> Option<u64> {
    let mut votes: BTreeMap<u64, (usize, u64)> = BTreeMap::new();
    for (leader, term) in answers {
        let (count, newest) = votes.entry(leader).or_default();
        *count += 1;
        *newest = term.max(*newest);
    }
    votes.into_iter().max_by_key(|(_, vote)| *vote).map(|(leader, _)| leader).filter(|leader| *leader != 0)
}

#[cfg(test)]
mod tests {
    use super::elected;
    use test_case::test_case;

    #[test_case(&[(1, 5), (1, 5), (0, 9)], Some(1); "an isolated member campaigns")]
    #[test_case(&[(1, 5), (2, 6), (2, 6)], Some(2); "one member lags behind")]
    #[test_case(&[(1, 5), (0, 6)], None; "the leader is lost")]
    #[test_case(&[(0, 5), (0, 5)], None; "no leader")]
    #[test_case(&[], None; "no answer")]
    fn the_leader_is_the_one_of_the_majority(answers: &[(u64, u64)], wanted: Option<u64>) {
        assert_eq!(elected(answers.iter().copied()), wanted);
    }
}
