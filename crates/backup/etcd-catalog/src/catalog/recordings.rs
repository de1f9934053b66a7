//! The recordings of a cluster, and their table.

use super::eras::eras;
use super::listing::Listing;
use super::timelines::{Recorded, described_gaps};
use crate::lineage::Lineage;
use crate::recording::Span;
use itertools::Itertools;

impl<'a> Listing<'a> {
    pub(super) fn timelines_of(&self, id: &str) -> Vec<&'a Recorded<'a>> {
        self.timelines.iter().filter(|one| one.id() == id).collect()
    }

    /// The highest revision that clients may have seen, in any branch of the history; 0 without a recording.
    pub(super) fn recorded_revision(&self, history: &Lineage) -> i64 {
        let related = self.timelines.iter().filter(|one| self.histories.lineage(one.id()).meets(history));
        related.map(|one| one.summary.end.revision).max().unwrap_or(0)
    }

    /// A table for each cluster ID, oldest first.
    pub(super) fn recordings(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for id in self.timelines.iter().sorted_by_key(|one| one.summary.end.time).map(Recorded::id).unique() {
            let own = if self.own().as_deref() == Some(id) { ", which the hosts have" } else { "" };
            lines.push(format!("recording of the cluster ID {}{own}", self.described(id)));
            lines.push(row(["FROM", "TO", "REVISIONS", "TIMELINE", "PLACE"]));
            for (index, era) in eras(&self.timelines_of(id)).into_iter().enumerate() {
                lines.extend((index > 0).then(|| "the data went back, so that revisions repeat:".to_owned()));
                lines.extend(era.iter().map(|(one, span)| span_row(one, span)));
                lines.extend(described_gaps(era.iter().map(|(_, span)| *span)));
            }
            for one in self.timelines_of(id) {
                let mut beside = self.timelines_of(id);
                beside.retain(|other| other.address() == one.address());
                lines.extend(one.missing().into_iter().filter(|_| !one.is_covered_by(&beside)));
            }
        }
        lines
    }
}

fn span_row(one: &Recorded<'_>, Span { from, to }: &Span) -> String {
    let revisions = format!("{} to {}", from.revision, to.revision);
    let place = one.address() + if one.summary.encrypted { "  (encrypted)" } else { "" };
    row([&from.time.to_string(), &to.time.to_string(), &revisions, &one.summary.timeline, &place])
}

fn row([from, to, revisions, timeline, place]: [&str; 5]) -> String {
    format!("{from:<20}  {to:<20}  {revisions:<24}  {timeline:<8}  {place}")
}
