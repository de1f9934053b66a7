//! Chooses between the newest snapshot and the end of a recording, or refuses to.

use super::choosing::snapshot_option;
use super::listed::CatalogPurpose;
use super::listing::{Listing, address};
use super::targets::{Reach, TIMELINE, instead};
use super::timelines::{Recorded, best};
use crate::recording::{Point, RestorePoint};
use crate::series::SeriesEntry;
use etcd_errors::{Command, Refusal, refusal};
use etcd_facts::clock;

/// By how many seconds the time in the name of a snapshot may be later than its revision.
const SKEW: i64 = 60;

/// Whether a timeline has a later state than a snapshot with its cluster ID.
fn is_further(recorded: &Recorded<'_>, snapshot: &SeriesEntry) -> bool {
    let end = recorded.summary.end;
    let went_back = !snapshot.is_ahead(clock::now()) && snapshot.taken.duration_since(end.time).as_secs() > SKEW;
    (end.revision > snapshot.revision && !went_back)
        || recorded.abandons(Point { revision: snapshot.revision, time: snapshot.taken })
}

impl<'a> Listing<'a> {
    /// Chooses for `latest`. None if that is a snapshot.
    pub(super) fn latest(&'a self) -> Result<Option<Reach<'a>>, Refusal> {
        let target = RestorePoint::Latest;
        if let Some(reach) = self.resumed("", target) {
            return Ok(Some(reach));
        }
        if !self.request.timeline.is_empty() {
            let reach = self.having(target)?;
            return self.check_complete(&[reach.recorded], reach.recorded).map(|()| Some(reach));
        }
        if self.timelines.is_empty() || self.unfinished().is_some_and(|restore| restore.rebuilt.is_none()) {
            return Ok(None);
        }
        self.check_listed().map_err(|refusal| self.or_reachable(refusal))?;
        let chosen = self.ask("", |query| self.combined.choose(query))?;
        let id = chosen.snapshot.id();
        // The recording of a running cluster ends with what that has now.
        if self.request.purpose == CatalogPurpose::Compare && self.own().as_deref() == Some(id) {
            return Ok(None);
        }
        let mut further = self.timelines_of(id);
        further.retain(|one| self.histories.of(id).first().is_none_or(|newest| is_further(one, &newest.entry)));
        let Some(recorded) = best(&further, target) else { return Ok(None) };
        self.check_complete(&further, recorded)?;
        if self.request.purpose == CatalogPurpose::Restore {
            self.check_highest(recorded)?;
        }
        Ok(Some(Reach { recorded, target, lineage: chosen.lineage, resumed: None }))
    }

    /// Adds the option for the end of the recordings that could be listed.
    fn or_reachable(&'a self, refusal: Refusal) -> Refusal {
        let Some(last) = self.having(RestorePoint::Latest).ok().and_then(|reach| reach.recorded.last()) else {
            return refusal;
        };
        refusal.or(
            &format!("the recording in the other places reaches {last}:"),
            instead(RestorePoint::Latest, last.revision),
        )
    }

    /// Refuses to guess whether the data went back on purpose. A static pod that has lost its data starts an empty
    /// cluster with the same ID, and that is recorded too.
    fn check_highest(&self, chosen: &Recorded<'_>) -> Result<(), Refusal> {
        let snapshot = self.histories.of(chosen.id()).first();
        let snapshot = snapshot.map(|one| (one.entry.revision, snapshot_option(&address(one))));
        let timelines = self
            .timelines_of(chosen.id())
            .into_iter()
            .filter_map(|one| Some((one.last()?.revision, Command::again().set(TIMELINE, &one.summary.timeline))));
        let higher = timelines.chain(snapshot).filter(|(revision, _)| *revision > chosen.summary.end.revision);
        let Some((revision, option)) = higher.rev().max_by_key(|(revision, _)| *revision) else { return Ok(()) };
        Err(refusal!(SeveralHistories, self.name, earlier = option,
            later = Command::again().set(TIMELINE, &chosen.summary.timeline);
            "the data of cluster {} was lost or went back after revision {revision}, and only you know which state is \
             meant: for that revision: {earlier}; for what was recorded since, up to {}: {later}",
            self.name, chosen.summary.end))
    }

    /// Refuses to call a revision the latest one if later ones are behind a lost file.
    fn check_complete(&self, all: &[&Recorded<'_>], chosen: &Recorded<'_>) -> Result<(), Refusal> {
        let Some(last) = chosen.last() else { return Ok(()) };
        let mut later = all.iter().filter(|one| one.summary.end.revision > last.revision);
        let Some(broken) = later.find(|one| !all.iter().any(|other| other.supersedes(one))) else { return Ok(()) };
        let refusal = refusal!(NotRecorded, self.name, option = instead(RestorePoint::Latest, last.revision);
            "the recording of cluster {} ends with {}, but {}; to go as far as {}: {option}",
            self.name, broken.summary.end, broken.missing().join(", and "), last);
        let Some(newest) = self.histories.of(chosen.id()).first().filter(|one| one.entry.revision > last.revision)
        else {
            return Err(refusal);
        };
        let snapshot = if newest.item.0.is_empty() { address(newest) } else { newest.entry.taken.to_string() };
        Err(refusal.or(&format!("for the snapshot at revision {}:", newest.entry.revision), snapshot_option(&snapshot)))
    }
}
