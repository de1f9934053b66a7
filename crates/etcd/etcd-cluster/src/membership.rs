//! Rules for membership changes. They are pure functions of the current member list.
//!
//! They include etcd's own rules, such as those of `strict-reconfig-check`, and are stricter where etcd would let a
//! cluster lose its last spare member. etcd accepts every change that they allow, except that it may need up to five
//! seconds to count a peer as connected.

/// A model of etcd's own rules, for tests.
#[cfg(test)]
mod model;
/// The order in which members are removed.
mod order;
/// The rules for single changes.
mod rules;
/// Tests of the rules against the model.
#[cfg(test)]
mod tests;

pub use etcd_http::address;

use crate::guard;
use crate::view::{ClusterView, MemberView};
use etcd_config::version::Version;
use etcd_errors::{Failure, refused};
use etcd_facts::{Live, LiveMember, hex};
use itertools::Itertools;

/// The state of a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The member serves requests.
    Serving,
    /// The member has started before, and does not serve now. Contains the reason.
    Down(String),
    /// The member was added, and has never started.
    Unstarted,
}

/// A member, as far as membership rules need it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The member ID.
    pub id: u64,
    /// The member name. Empty until the member has started.
    pub name: String,
    /// The name and ID, for messages.
    pub label: String,
    /// The advertised peer URLs.
    pub peer_urls: Vec<String>,
    /// The advertised client URLs.
    pub client_urls: Vec<String>,
    /// Whether the member is a voter.
    pub voter: bool,
    /// The state.
    pub standing: Standing,
}

impl Peer {
    /// Whether the member serves requests.
    #[must_use]
    pub fn serves(&self) -> bool {
        self.standing == Standing::Serving
    }

    /// Describes the state: `etcd-3 (2b59…) is down (https://… does not answer)`.
    #[must_use]
    pub fn trouble(&self) -> String {
        match &self.standing {
            Standing::Serving => format!("{} serves", self.label),
            Standing::Down(reason) => format!("{} is down ({reason})", self.label),
            Standing::Unstarted => format!("{} has never started", self.label),
        }
    }

    /// Whether the member has this peer URL.
    #[must_use]
    pub fn is_at(&self, peer_url: &str) -> bool {
        self.peer_urls.iter().any(|url| address::same_url(url, peer_url))
    }

    /// The host of the first peer URL. The script `etcd-rm` accepts it, even if the inventory has another name for the host.
    #[must_use]
    pub fn address(&self) -> String {
        self.peer_urls.iter().find_map(|url| address::host(url)).unwrap_or_else(|| hex(self.id))
    }
}

/// A number of learners, for messages.
#[must_use]
pub fn learners(count: usize) -> String {
    if count == 1 { "one learner".to_owned() } else { format!("{count} learners") }
}

/// The members of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Roster {
    /// The members.
    pub peers: Vec<Peer>,
    /// The member ID of the leader.
    pub leader: Option<u64>,
    /// The oldest version among the members that answer.
    pub version: Option<Version>,
}

impl From<&ClusterView> for Roster {
    fn from(view: &ClusterView) -> Self {
        let versions = view.members.iter().filter_map(MemberView::version);
        Self { peers: view.members.iter().map(Peer::from).collect(), leader: view.leader, version: versions.min() }
    }
}

impl From<&MemberView> for Peer {
    fn from(member: &MemberView) -> Self {
        Self::of(member.facts(false), member.id)
    }
}

impl Roster {
    /// Reads the roster from the `cluster` value of `etcd_info`.
    ///
    /// # Errors
    ///
    /// Fails with kind `invalid_option` if an ID is not valid.
    pub fn from_facts(cluster: &Live) -> Result<Self, Failure> {
        let id = |text: &str| {
            u64::from_str_radix(text, 16).map_err(|_| {
                Failure::invalid_option(format!("this is not a cluster as etcd_info shows it: {text:?} is not an id"))
            })
        };
        let versions =
            cluster.members.iter().filter_map(|member| member.status.as_ref()?.version.parse::<Version>().ok());
        let leader = cluster.leader.as_deref().map(id).transpose()?;
        let peers = cluster.members.iter().map(|member| id(&member.id).map(|id| Peer::of(member.clone(), id)));
        Ok(Self { peers: peers.collect::<Result<_, _>>()?, leader, version: versions.min() })
    }

    /// Finds a member by its ID.
    #[must_use]
    pub fn peer(&self, id: u64) -> Option<&Peer> {
        self.peers.iter().find(|peer| peer.id == id)
    }

    /// The voters.
    pub fn voters(&self) -> impl Iterator<Item = &Peer> {
        self.peers.iter().filter(|peer| peer.voter)
    }

    /// The healthy voters.
    pub fn serving(&self) -> impl Iterator<Item = &Peer> {
        self.voters().filter(|peer| peer.serves())
    }

    /// The quorum.
    #[must_use]
    pub fn quorum(&self) -> usize {
        guard::quorum(self.voters().count())
    }

    /// Finds a member by its exact name, a peer URL, the host of a peer or client URL, or its ID in hexadecimal.
    ///
    /// # Errors
    ///
    /// Fails with kind `conflict` if several members match. The message names them.
    pub fn find(&self, identity: &str) -> Result<Option<&Peer>, Failure> {
        let identity = identity.trim();
        if identity.is_empty() {
            return Ok(None);
        }
        let found: Vec<&Peer> = self.peers.iter().filter(|peer| peer.is_called(identity)).collect();
        if found.len() > 1 {
            let labels = found.iter().map(|peer| peer.label.as_str()).join(", ");
            return Err(refused!(MemberMismatch;
                "\"{identity}\" could be any of {labels}; use its ID instead"));
        }
        Ok(found.first().copied())
    }
}

impl Peer {
    fn of(member: LiveMember, id: u64) -> Self {
        Self {
            id,
            label: member.label(),
            name: member.name,
            peer_urls: member.peer_urls,
            client_urls: member.client_urls,
            voter: !member.is_learner,
            standing: match (member.healthy, member.started) {
                (true, _) => Standing::Serving,
                (false, false) => Standing::Unstarted,
                (false, true) => Standing::Down(member.error.map_or_else(String::new, |error| error.reason)),
            },
        }
    }

    fn is_called(&self, identity: &str) -> bool {
        let urls = || self.peer_urls.iter().chain(&self.client_urls);
        self.name == identity
            || etcd_facts::parse_id(identity) == Some(self.id)
            || self.is_at(identity)
            || urls().filter_map(|url| address::host(url)).any(|host| address::same_host(&host, identity))
    }
}

impl MemberView {
    /// The label and the health, as in `etcd-2 (2b598bfbc0ad43e2) is down (REASON)`.
    #[must_use]
    pub fn trouble(&self) -> String {
        Peer::from(self).trouble()
    }
}
