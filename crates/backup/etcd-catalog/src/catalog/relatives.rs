//! The clusters that a restore has made of the one on the hosts, and the one that it is about to be made from.

use super::listing::{Found, Listing};
use crate::choice::SnapshotQuery;
use etcd_errors::{Refusal, refusal};
use etcd_facts::clock;
use jiff::{SignedDuration, Timestamp};

/// A cluster is no stand-in for one that has been silent for this long, if its own backups since then span `IN_USE`.
const SETTLED: SignedDuration = SignedDuration::from_hours(7 * 24);
/// Less than the backups span that are kept by default.
const IN_USE: SignedDuration = SignedDuration::from_hours(20);
/// A cluster with a daily backup may still run if its last upload is this old.
const ALIVE: SignedDuration = SignedDuration::from_hours(25);

impl<'a> Listing<'a> {
    /// The ID on the hosts, if the user leaves the choice of the history to the run.
    fn presumed(&'a self) -> Option<String> {
        let is_open = self.request.cluster_id.is_empty() && self.request.timeline.is_empty();
        self.own().filter(|_| is_open && self.unfinished().is_none())
    }

    /// Refuses to choose between a copy's own backups and its source. The same command would repair it, or fill it again.
    pub(super) fn check_sources(&'a self) -> Result<(), Refusal> {
        let Some(own) = self.presumed().and_then(|id| self.combined.of(&id).first()) else { return Ok(()) };

        let is_source = |place: &String| self.indexes.iter().any(|index| index.read_only.contains(place));
        let is_in_source = |id: &str| {
            self.histories.of(id).iter().any(|one| one.item.1.destination.as_ref().is_some_and(is_source))
                || self.timelines_of(id).iter().any(|one| is_source(&one.summary.place))
        };
        let others =
            self.combined.newest().into_iter().filter(|newest| newest.id() != own.id() && is_in_source(newest.id()));
        let Some(source) = others.max_by_key(|newest| newest.entry.taken) else { return Ok(()) };

        let refusal = refusal!(SeveralHistories, self.name;
            "cluster {} has backups of its own, and a source with read_only: choose one", self.name);
        Err(self.offer(refusal, &[source, own]))
    }

    /// Refuses to pass over the data of a descendant. kubeadm gives a new cluster the first ID again, which looks like a rollback.
    pub(super) fn check_descendants(&'a self, until: &str) -> Result<(), Refusal> {
        let Some(own) = self.presumed() else { return Ok(()) };

        let query = SnapshotQuery { until: clock::read(until), ..SnapshotQuery::default() };
        let mut offered = self.combined.newest();
        offered.retain(|newest| {
            self.combined.lineage(newest.id()).earlier().contains(&own) && !self.was_left(&own, newest)
        });
        offered.retain(|newest| self.combined.of(newest.id()).iter().any(|saved| query.admits(saved)));
        if offered.is_empty() {
            return Ok(());
        }

        offered.reverse();
        offered.extend(self.combined.of(&own).first());
        let refusal = refusal!(SeveralHistories, self.name;
            "the hosts of cluster {} have the ID {own}, but a cluster that was restored from that ID has data of its own, and no \
             rollback is recorded: choose that one if these hosts were set up again, and {own} if it is only a copy", self.name);
        Err(self.offer(refusal, &offered))
    }

    /// Whether the cluster on the hosts is known to have gone on without this descendant.
    fn was_left(&self, own: &str, descendant: &Found<'a>) -> bool {
        if self.indexes.iter().any(|index| index.rolled_back.as_deref() == Some(descendant.id())) {
            return true;
        }

        let Some(newest) = self.combined.of(own).first() else { return false };
        let since = newest.entry.taken.duration_since(descendant.entry.taken);
        let mut later =
            self.combined.of(own).iter().map(|one| one.entry.taken).filter(|time| *time > descendant.entry.taken);
        let is_in_use = later.any(|time| newest.entry.taken.duration_since(time) > IN_USE);
        since > SETTLED && is_in_use || !since.is_negative() && self.hosts_have_saved(own, descendant.entry.taken)
    }

    /// Whether the members' own directories have something of this ID from before that time. New hosts do not.
    fn hosts_have_saved(&self, id: &str, before: Timestamp) -> bool {
        let saved =
            self.histories.of(id).iter().filter(|one| one.item.1.destination.is_none()).map(|one| one.entry.taken);
        let recorded = self
            .timelines_of(id)
            .into_iter()
            .filter(|one| !one.summary.is_copy)
            .filter_map(|one| Some(one.first()?.time));
        saved.chain(recorded).any(|time| time < before)
    }

    /// Warns if these hosts would upload beside a cluster that they have never been, and that may still run.
    pub(super) fn beside_parent(&self, id: &str) -> Option<String> {
        if self.own().as_deref() == Some(id) || self.hosts_have_saved(id, Timestamp::MAX) {
            return None;
        }

        let saved =
            self.histories.of(id).iter().filter_map(|one| Some((one.entry.taken, one.item.1.destination.as_ref()?)));
        let recorded = self.timelines_of(id).into_iter().map(|one| (one.summary.end.time, &one.summary.place));
        let written = self.written_destinations();
        let (time, place) = saved.chain(recorded).filter(|(_, place)| written.contains(place)).max()?;
        (clock::now().duration_since(time) < ALIVE).then(|| {
            format!(
                "the cluster ID {id} last uploaded to {place} at {time}, and the restored cluster will upload there too: if \
                 that cluster still runs, and this is a copy of it, give the destination read_only: true in this inventory")
        })
    }
}
