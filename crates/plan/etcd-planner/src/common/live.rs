//! Queries on the view of a live cluster that several planners need.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_cluster::alarms;
use etcd_cluster::membership::address;
use etcd_config::version::Version;
use etcd_errors::{ErrorKind, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::{AlarmKind, EndpointStatus, Live, LiveMember, Member};
use itertools::Itertools;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::Path;

/// Queries on the member list.
pub(crate) trait Listing {
    /// The member with this peer URL.
    fn by_url(&self, peer_url: &str) -> Option<&LiveMember>;
    /// The member that already has the name of this member in the inventory.
    fn named(&self, member: &Member) -> Option<&LiveMember>;
    fn healthy(&self) -> usize;
    /// The members that are no learners.
    fn voting(&self) -> impl Iterator<Item = &LiveMember>;
    /// The statuses of the members that answer.
    fn statuses(&self) -> impl Iterator<Item = &EndpointStatus>;
    /// The member with this ID.
    fn by_id(&self, id: Option<&str>) -> Option<&LiveMember>;
    /// The member that is at the host's address, or else the one whose data the host has.
    fn of_host(&self, member: &Member, seen: Option<&Observed>) -> Option<&LiveMember>;
    /// Whether an alarm of this type is active, for any member.
    fn has_alarm(&self, kind: AlarmKind) -> bool;
    /// Whether a `CORRUPT` alarm names this member, or no member.
    fn accuses(&self, listed: &LiveMember) -> bool;
}

/// The only member, if it leads, and lets requests time out.
pub(crate) fn stalled(live: &Live) -> Option<&LiveMember> {
    let [only] = live.members.as_slice() else { return None };
    let is_late = only.error.as_ref().is_some_and(|error| error.kind == ErrorKind::Timeout);
    (live.leader.is_some() && is_late).then_some(only)
}

/// Whether the host's member is the only one, and skips all writes, because its database has applied entries that its log has yet to get.
pub(crate) fn skips_writes(seen: &Observed) -> bool {
    let is_ahead_of_log = seen.data.log.is_some_and(|log| log.applied > Some(log.index));
    is_ahead_of_log && seen.cluster.as_ref().and_then(stalled).is_some()
}

impl Listing for Live {
    fn by_url(&self, peer_url: &str) -> Option<&LiveMember> {
        self.members.iter().find(|known| is_at(known, peer_url))
    }

    fn named(&self, member: &Member) -> Option<&LiveMember> {
        self.members.iter().find(|known| known.name == member.name)
    }

    fn healthy(&self) -> usize {
        self.members.iter().filter(|member| member.healthy).count()
    }

    fn voting(&self) -> impl Iterator<Item = &LiveMember> {
        self.members.iter().filter(|member| !member.is_learner)
    }

    fn statuses(&self) -> impl Iterator<Item = &EndpointStatus> {
        self.members.iter().filter_map(|member| member.status.as_ref())
    }

    fn by_id(&self, id: Option<&str>) -> Option<&LiveMember> {
        self.members.iter().find(|member| Some(member.id.as_str()) == id)
    }

    fn of_host(&self, member: &Member, seen: Option<&Observed>) -> Option<&LiveMember> {
        let known = self.by_url(&member.peer_url).or_else(|| self.by_id(seen?.data.member_id.as_deref()));
        // A restore by hand gives it another ID and peer URL, and the inventory may still name the old data.
        let own = seen.and_then(|seen| seen.supervised_as(member));
        let relocated = own.filter(|own| own.settings.data_dir != Path::new(&member.data_dir));
        known.or_else(|| relocated.and(self.named(member)))
    }

    fn has_alarm(&self, kind: AlarmKind) -> bool {
        self.alarms.iter().any(|alarm| alarm.kind == kind)
    }

    fn accuses(&self, listed: &LiveMember) -> bool {
        let of_nobody = self.alarms.iter().any(|alarm| alarm.kind == AlarmKind::Corrupt && alarm.member_id.is_none());
        listed.corrupt || of_nobody
    }
}

/// Whether the member has this peer URL.
pub(crate) fn is_at(known: &LiveMember, peer_url: &str) -> bool {
    known.peer_urls.iter().any(|url| address::same_url(url, peer_url))
}

/// Whether the member reports an alarm of this type for any member. If it does, it has applied all earlier writes.
pub(crate) fn tells_of(known: &LiveMember, kind: AlarmKind) -> bool {
    known.status.as_ref().is_some_and(|status| alarms::among(&status.errors).iter().any(|alarm| alarm.kind == kind))
}

/// The host whose view has the most healthy members. `None` if no host knows a leader. Fails if the hosts belong to two
/// running clusters.
pub(crate) fn leading<'a>(facts: &ClusterFacts<'a>) -> Result<Option<&'a str>, Refusal> {
    let views = facts.seen.iter().filter_map(|(host, seen)| Some((*host, seen.cluster.as_ref()?)));
    let led = views.filter(|(_, live)| live.leader.is_some());
    let clusters = grouped(led.map(|(host, live)| (live.id.as_str(), (host, live))));
    let mut largest = clusters.values().max_set_by_key(|views| views.len()).into_iter();
    let Some(views) = largest.next() else { return Ok(None) };
    let Some((host, live)) = views.iter().min_by_key(|(_, live)| Reverse(live.healthy())) else { return Ok(None) };
    // force-new-cluster on one member while the others have a quorum creates a second cluster with the same ID.
    let apart =
        |other: &Live| live.by_id(other.leader.as_deref()).is_none() || other.by_id(live.leader.as_deref()).is_none();
    let other = largest.next().and_then(|views| views.first());
    let other = other.or_else(|| views.iter().find(|(_, other)| apart(other)));
    let Some((_, other)) = other else { return Ok(Some(host)) };

    let side = |side: &Live| {
        let all = clusters.get(side.id.as_str()).into_iter().flatten();
        listed(&Vec::from_iter(all.filter(|(_, view)| view.leader == side.leader).map(|(host, _)| *host)))
    };
    let (hosts, other_hosts, aside) = (side(live), side(other), facts.seen[host].aside("DIRECTORY"));
    Err(refusal!(SplitCluster, facts.cluster.name, recover = Playbook::Recover;
        "the hosts of cluster {} belong to two running clusters: {hosts} to one (ID {}, leader {}), {other_hosts} to the other (ID {}, leader {}): decide which one to keep; on all hosts of the other one, stop etcd and move its data directory: mv DIRECTORY {aside}; then run {recover} again",
        facts.cluster.name, live.id, live.leader.as_deref().unwrap_or_default(), other.id,
        other.leader.as_deref().unwrap_or_default()))
}

/// Combines the view of this host with those of the others: a member is healthy if any host can reach it, such as its own.
pub(crate) fn together(facts: &ClusterFacts<'_>, host: &str) -> Option<Live> {
    let mut live = facts.seen.get(host)?.cluster.clone()?;
    for other in facts.views().filter(|other| other.id == live.id) {
        for known in &mut live.members {
            let Some(same) = other.by_id(Some(&known.id)) else { continue };
            let corrupt = known.corrupt || same.corrupt;
            if same.healthy && !known.healthy {
                known.clone_from(same);
            }
            known.corrupt = corrupt;
        }
        for alarm in &other.alarms {
            if !live.alarms.contains(alarm) {
                live.alarms.push(alarm.clone());
            }
        }
    }
    Some(live)
}

/// The releases that the members report.
pub(crate) fn versions(live: &Live) -> BTreeSet<Version> {
    live.statuses().filter_map(|status| status.version.parse().ok()).collect()
}

/// The name, the ID and the peer URLs of a member, for messages.
pub(crate) fn located(listed: &LiveMember) -> String {
    format!("{} ({}) at {}", listed.name, listed.id, listed.peer_urls.join(","))
}
