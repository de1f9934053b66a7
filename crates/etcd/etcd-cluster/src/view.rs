//! The view of a cluster: one member list, and the health of each member.

/// Members behind a load balancer or a proxy.
mod balanced;
/// Observes a whole cluster.
mod observe;
/// Asks one member.
mod probe;
/// Members that do not answer where they advertise.
mod unadvertised;

pub use probe::status;

use crate::alarms::{self, ActiveAlarm};
use crate::client::AuthState;
use crate::errors::is_refused_by_learner;
use etcd_client::Member;
use etcd_config::version::Version;
use etcd_errors::{ErrorKind, Failure, Fault, refused};
pub use etcd_facts::EndpointStatus;
use etcd_facts::{AlarmKind, Live, LiveMember, Trouble, hex};

/// The health of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Health {
    /// The member serves requests.
    Healthy,
    /// The member was added, and has never started.
    #[default]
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
#[derive(Clone, Debug, Default)]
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
    pub status: Option<EndpointStatus>,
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
            ..Self::default()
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
        self.facts(false).label()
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
    pub fn alarms(&self) -> Vec<ActiveAlarm> {
        alarms::among(self.members.iter().filter_map(|member| member.status.as_ref()).flat_map(|status| &status.errors))
    }

    /// Describes the `CORRUPT` alarm for messages. `None` if it is not active.
    #[must_use]
    pub fn corruption(&self) -> Option<String> {
        let mut alarms = self.alarms().into_iter().filter(|alarm| alarm.kind == AlarmKind::Corrupt).peekable();
        alarms.peek()?;
        let named = Vec::from_iter(alarms.filter_map(|alarm| alarm.member_id).map(|id| self.label(id)));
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
        let alarm = |alarm: ActiveAlarm| etcd_facts::Alarm { kind: alarm.kind, member_id: alarm.member_id.map(hex) };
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

/// The failure of an action that needs a member with this [`Health::Unhealthy`].
#[must_use]
pub fn not_serving(kind: ErrorKind, reason: &str) -> Failure {
    let failure = match kind {
        ErrorKind::Conflict | ErrorKind::QuorumRisk | ErrorKind::VersionGate => refused!(MemberNotReady; "{reason}"),
        _ => Failure::new(Fault::Unreachable, reason),
    };
    Failure { kind, ..failure }
}
