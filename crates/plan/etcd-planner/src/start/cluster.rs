//! A cluster with the facts of its hosts, and the scope of the run: what all checks and steps begin with.

use super::joining::Joining;
use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::identity;
use crate::common::monitors::Servers;
use etcd_errors::{Findings, Force, Work};
use etcd_facts::{Cluster, DataState, Live, Member, Steps};

/// The scope of the run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Scope<'a> {
    pub(crate) starts: bool,
    /// The steps that its tags select.
    pub(crate) steps: Steps,
    /// The random suffix of a new cluster's token.
    pub(crate) unique: &'a str,
    /// Hosts of the run in other batches of `serial`.
    pub(crate) batched: &'a [String],
    /// Whether this plan follows the step that queries the clusters.
    pub(crate) inspected: bool,
    /// The monitoring hosts, if the run compares them before its final plan.
    pub(crate) servers: Option<&'a Servers>,
    /// Whether there are more hosts than forks, so that a task begins on some only after it has ended on others.
    pub(crate) in_turns: bool,
    /// How many rounds the run has had.
    pub(crate) round: usize,
    pub(crate) check_mode: bool,
}

impl Scope<'_> {
    pub(super) fn does(self, work: Work) -> bool {
        match work {
            Work::Any => true,
            Work::Install => self.steps.install,
            Work::Configure => self.steps.conf,
            Work::Certify => self.steps.certify,
            Work::Start => self.starts,
        }
    }
}

/// A cluster of the inventory with the facts of its hosts.
#[derive(derive_more::Deref)]
pub(super) struct ClusterStart<'a> {
    #[deref]
    pub(super) facts: ClusterFacts<'a>,
    pub(super) scope: Scope<'a>,
    /// The facts of members outside of the run.
    pub(super) others: ClusterFacts<'a>,
    pub(super) live: Option<Live>,
    /// The member list of the running cluster, or else that in a member's database, preferably of a member that serves.
    pub(super) listed: Option<Live>,
    pub(super) joining: Joining,
    /// The token of the cluster, or the one that it is created with.
    pub(super) token: String,
    /// The ID of a cluster that is created with this token from the inventory.
    pub(super) founding: String,
}

impl<'a> ClusterStart<'a> {
    pub(super) fn new(
        cluster: &'a Cluster,
        observed: &HostResults,
        outside: &HostResults,
        scope: Scope<'a>,
        findings: &mut Findings,
    ) -> Self {
        let facts = ClusterFacts::read(cluster, observed, findings);
        let others = ClusterFacts::read(cluster, outside, findings);

        // Only a view with a leader counts. An isolated member may have an old member list.
        let live = facts.views().chain(others.views()).find(|live| live.leader.is_some()).cloned();
        let by_data = || facts.seen.values().filter(|seen| !seen.listed().is_empty()).max_by_key(|seen| seen.serving);
        let listed = live.clone().or_else(|| by_data()?.cluster_by_data());
        let joining = live.as_ref().map(|live| Joining::of(&facts, live)).unwrap_or_default();

        let forced = |member: &Member| member.is_forced(Force::Bootstrap) && facts.seen(member).is_some();
        let again = cluster.members.iter().any(forced);
        let token =
            identity::token(cluster, facts.seen.values().chain(others.seen.values()), again).unwrap_or_else(|| {
                let in_use = live.is_some() || facts.seen.values().any(|seen| seen.data.state != DataState::Absent);
                let joined = cluster.members.iter().all(|member| member.joins);
                // Earlier releases used the cluster's name as its token.
                if in_use || joined { cluster.name.clone() } else { format!("{}-{}", cluster.name, scope.unique) }
            });
        let founding = identity::founding_id(cluster, &token);
        Self { facts, scope, others, live, listed, joining, token, founding }
    }

    /// The initial member that starts before the others. A new member asks them, in the order of their peer URLs, whether it was in their
    /// cluster before, until one answers. It waits a second for each that listens already and does not answer yet.
    pub(super) fn starts_first(&self) -> Option<&Member> {
        let founding = || self.members_seen().filter(|(member, seen)| self.bootstraps(member, seen));
        let first = founding().map(|(member, _)| member).min_by_key(|member| &member.peer_url);
        first.filter(|_| founding().count() > 1)
    }

    /// Whether the cluster has a leader, or a member of the run serves.
    pub(super) fn serves(&self) -> bool {
        self.live.is_some() || self.seen.values().any(|seen| seen.serving)
    }

    /// The first host whose member serves. If there is none in a run that starts no members, the first host, whose
    /// errors show why no member answers.
    pub(super) fn delegate(&self) -> Option<&str> {
        let serving = self.members_seen().find(|(_, seen)| seen.serving);
        let (member, _) = serving.or_else(|| self.members_seen().next().filter(|_| !self.scope.starts))?;
        Some(&member.host)
    }

    /// A host whose member serves, preferably one of the run.
    pub(super) fn serving_host(&self) -> Option<&str> {
        let (member, _) = self.members_seen().chain(self.others.members_seen()).find(|(_, seen)| seen.serving)?;
        Some(&member.host)
    }
}
