//! Chooses the parts of timelines that cover a period.

use super::eras::eras;
use super::listing::Listing;
use super::timelines::{Recorded, described_gaps};
use crate::recording::Span;
use etcd_errors::{Findings, Refusal, Setting, refusal};
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use etcd_facts::timelines::Extent;
use itertools::Itertools;
use std::cmp::Reverse;

/// Whether a span may have changes of the period. The times in names are whole seconds.
fn overlaps(span: &Span, query: &Query) -> bool {
    query.since.is_none_or(|since| since <= span.to.time.as_millisecond() + 1000)
        && query.until.is_none_or(|until| until >= span.from.time.as_millisecond() - 1000)
}

/// Consecutive revisions of one timeline.
struct Part<'a> {
    recorded: &'a Recorded<'a>,
    after: i64,
    last: i64,
    /// Whether the data went back after them.
    is_abandoned: bool,
    /// The revisions right before them that no timeline has.
    gap: Option<[i64; 2]>,
}

/// Each revision of these spans once, in order, from the easiest place that has it.
fn cover<'a>(spans: &[(&'a Recorded<'a>, Span)]) -> Vec<Part<'a>> {
    let (mut parts, mut reached) = (Vec::new(), 0);
    loop {
        let open = spans.iter().filter(|(_, span)| span.to.revision > span.from.revision.max(reached));
        let next = open
            .clone()
            .min_by_key(|(one, span)| (span.from.revision.max(reached), one.effort(), Reverse(span.to.revision)));
        let Some(&(recorded, span)) = next else { return parts };
        let easier = open.filter(|(one, _)| one.effort() < recorded.effort());
        let last = easier.map(|(_, span)| span.from.revision).fold(span.to.revision, i64::min);
        let after = span.from.revision.max(reached);
        let gap = (reached > 0 && after > reached).then_some([reached + 1, after]);
        let lost = recorded.summary.missing.iter().copied().find(|[_, lost]| *lost == after && reached == 0);
        parts.push(Part { recorded, after, last, is_abandoned: false, gap: gap.or(lost) });
        reached = last;
    }
}

impl<'a> Listing<'a> {
    /// What to read for a query, oldest first, and a line for each.
    pub(super) fn parts(
        &'a self,
        query: &Query,
        findings: &mut Findings,
    ) -> Result<(Vec<Location>, Vec<String>), Refusal> {
        let (lineage, timelines) = self.eligible()?;
        let all = timelines.iter().flat_map(|one| one.readable());
        if !all.clone().any(|span| overlaps(&span, query)) {
            let ends = all.flat_map(|span| [span.from, span.to]).minmax_by_key(|point| point.time).into_option();
            let ends = ends.map(|(from, to)| format!(", and goes from {from} to {to}"));
            return Err(refusal!(NotRecorded, self.name, list = self.list_command();
                "the recording of cluster {} has nothing of that period{}: change {} or {}; this shows all \
                 recordings: {list}", self.name, ends.unwrap_or_default(), Setting::Since, Setting::Until));
        }
        findings.warnings.extend(self.other_histories(&lineage));
        findings.warnings.extend(self.other_recordings());
        let mut parts = Vec::new();
        for id in lineage.ids().iter().rev() {
            let own = timelines.iter().copied().filter(|one| one.id() == id).collect_vec();
            parts.extend(parts_of(&own, query, &mut findings.warnings));
        }
        let (locked, parts): (Vec<_>, Vec<_>) = parts.into_iter().partition(|part| part.recorded.is_locked);
        let locked = locked.iter().map(|part| {
            refusal!(NotRecorded, self.name;
                "{} are encrypted, and not shown: set {} to the file with the private key",
                part.described(), Setting::Identity)
        });
        findings.refuse_if(parts.is_empty(), locked);
        Ok(parts.iter().map(|part| (part.location(), part.described())).unzip())
    }
}

impl Part<'_> {
    fn location(&self) -> Location {
        let mut location = self.recorded.location(Extent::Changes { after: self.after, last: self.last }, None);
        if let Some(selection) = &mut location.selection {
            (selection.is_abandoned, selection.gap) = (self.is_abandoned, self.gap);
        }
        location
    }

    fn described(&self) -> String {
        format!("revisions {} to {} of {}", self.after + 1, self.last, self.recorded.described())
    }
}

/// What to read of the timelines of one cluster ID.
fn parts_of<'a>(timelines: &[&'a Recorded<'a>], query: &Query, warnings: &mut Vec<String>) -> Vec<Part<'a>> {
    let (mut parts, eras) = (Vec::new(), eras(timelines));
    warnings.extend(timelines.iter().flat_map(|one| one.missing()));
    for era in &eras {
        let spans: Vec<_> = era.iter().copied().filter(|(_, span)| overlaps(span, query)).collect();
        warnings.extend(described_gaps(spans.iter().map(|(_, span)| *span)));
        parts.extend(cover(&spans));
    }
    for part in &mut parts {
        part.is_abandoned = !eras
            .last()
            .is_some_and(|era| era.iter().any(|(one, _)| one.summary.timeline == part.recorded.summary.timeline));
        warnings.extend(part.is_abandoned.then(|| {
            format!(
                "the data went back after {}: to restore one of those, set {} too",
                part.described(),
                Setting::Timeline
            )
        }));
    }
    parts
}
