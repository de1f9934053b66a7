//! Checks to which member and cluster the data of a host belongs. Data of others is never changed.

use super::cluster::ClusterStart;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::{DataState, Member, Mismatch};

impl ClusterStart<'_> {
    pub(super) fn unreadable(&self) -> impl Iterator<Item = Refusal> {
        // Users other than root can never read it, which is reported separately.
        let unreadable = |seen: &Observed| seen.data.state == DataState::Unreadable && seen.host.uid == 0;
        self.seen.iter().filter(move |(_, seen)| unreadable(seen)).map(|(host, seen)| {
            let reason = seen.data.reason.as_deref().unwrap_or_default();
            let member = self.cluster.members.iter().find(|member| member.host == *host);
            let data_dir = member.map_or("", |member| member.data_dir.as_str());
            refusal!(UnreadableData, host;
                "the data directory {data_dir} of {host} holds no readable etcd data ({reason}), and is left unchanged: repair it, or {}",
                seen.moving(data_dir))
        })
    }

    /// Refuses data of another member than the one in the host's record, as after disks were swapped.
    pub(super) fn contradicted(&self) -> impl Iterator<Item = Refusal> {
        self.with_data().filter(|(member, seen)| self.is_swapped(member, seen)).map(|(member, seen)| {
            let recorded = seen.note().map(|note| note.record.whose()).unwrap_or_default();
            refusal!(RecordMismatch, member.host;
                "{} of {host} holds the data of member {} of cluster {}, but {host} is {recorded}: mount its own disk there; if the data was replaced on purpose, delete the host's record: rm /etc/etcd/member.json on {host}",
                member.data_dir, seen.data.member_id.as_deref().unwrap_or_default(),
                seen.data.cluster_id.as_deref().unwrap_or_default(), host = member.host)
        })
    }

    /// Whether the host has such data. Members that serve get a new record, and removed members are about to join.
    fn is_swapped(&self, member: &Member, seen: &Observed) -> bool {
        seen.contradicts(Mismatch::Other) && !seen.serving && !self.joining.entries.contains_key(&member.host)
    }

    /// Refuses data of another cluster, or of a member that was removed from the running one.
    pub(super) fn foreign_data(&self) -> Vec<Refusal> {
        let mut problems = Vec::new();
        // The cluster ID that the hosts' data must have.
        let wanted = self.live.as_ref().map(|live| live.id.as_str()).or_else(|| self.most_common_id(&self.founding));
        for (member, seen) in self.with_data().filter(|(member, seen)| !self.is_swapped(member, seen)) {
            let Member { host, data_dir, .. } = member;
            let cluster = seen.data.cluster_id.as_deref().unwrap_or_default();
            let id = seen.data.member_id.as_deref().unwrap_or_default();
            if Some(cluster) != wanted {
                problems.push(refusal!(ForeignData, host;
                    "{data_dir} of {host} holds the data of another cluster ({cluster}, not {}), and is left unchanged: {}",
                    wanted.unwrap_or("that of the other members"), seen.moving(data_dir)));
                continue;
            }
            if let Some(live) = &self.live
                && !member.joins
                && live.by_id(Some(id)).is_none()
            {
                problems.push(refusal!(RemovedMember, host,
                    join = Playbook::Etcd.run().limit(host).set("etcd_init", "existing"),
                    remove = Playbook::Remove.run().limit(host);
                    "{data_dir} of {host} belongs to member {id}, which was removed from cluster {cluster}: to join the host again, and keep this data under another name: {join}; to clean up the host: {remove}"));
            }
        }
        problems
    }

    /// Refuses data of one member on two hosts, because the other members would accept votes from both.
    pub(super) fn copies(&self) -> Vec<Refusal> {
        let owner = |host: &str, id: &str| {
            let listed = |other: &&Member| {
                self.live.as_ref().and_then(|live| live.by_url(&other.peer_url)).is_some_and(|known| known.id == id)
            };
            let holds = |other: &&Member| self.seen(other).is_some_and(|seen| seen.has_data_of(id));
            self.cluster.members.iter().filter(|other| other.host != host).find(|other| listed(other) || holds(other))
        };
        let copy = |(member, seen): (&Member, &Observed)| {
            let id = seen.data.member_id.as_deref()?;
            let other = owner(&member.host, id)?;
            Some(refusal!(ForeignData, member.host;
                "{data_dir} of {host} holds the data of member {id}, which is that of {}, and two hosts cannot run the same member: correct etcd_address if it is wrong; otherwise this data is a copy: {}",
                other.host, seen.moving(&member.data_dir), data_dir = member.data_dir, host = member.host))
        };
        self.with_data().filter(|(member, seen)| !self.is_swapped(member, seen)).filter_map(copy).collect()
    }
}
