//! The names of bases and segments: `CLUSTER-ID[-from-ID.ID]-TIMELINE-TIME-AFTER-LAST-TAG[_FROM_TO].db` or `.seg`, which may be packed.

use super::Point;
use crate::Lineage;
use crate::ids::is_list;
use etcd_facts::clock;
use itertools::Itertools;
use jiff::Timestamp;

/// What a file of a recording contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TimelineFileKind {
    /// A snapshot.
    Base,
    /// Revisions.
    Segment,
}

/// A file of a recording, as its name describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineFile {
    /// The cluster that it was recorded from.
    pub lineage: Lineage,
    /// The ID of its timeline: eight hexadecimal digits.
    pub timeline: String,
    /// What it contains.
    pub kind: TimelineFileKind,
    /// For a base, a second by which its revision had been written. For a segment, one before which no later revision was received.
    pub time: Timestamp,
    /// The revision before its first one. The same as `last` for a base, and for a segment that has only a hash or leases.
    pub after: i64,
    /// Its last revision.
    pub last: i64,
    /// Tells that revision from another one with its number; 0 if it is unknown.
    pub tag: u32,
    /// The period in which its recorder did not see revisions as they happened, so that their times are not exact.
    pub unwatched: Option<[Timestamp; 2]>,
    /// The whole name.
    pub name: String,
    /// Its size as it is stored, in bytes.
    pub size: u64,
}

impl TimelineFile {
    /// One that begins and ends with this revision, and has no name or content yet.
    #[must_use]
    pub fn at(
        lineage: Lineage,
        timeline: String,
        kind: TimelineFileKind,
        Point { revision: last, time }: Point,
    ) -> Self {
        Self { lineage, timeline, kind, time, after: last, last, tag: 0, unwatched: None, name: String::new(), size: 0 }
    }

    /// Parses a name, if it belongs to the cluster.
    #[must_use]
    pub fn read(cluster: &str, name: &str, size: u64) -> Option<Self> {
        let plain = name.strip_suffix(".age").unwrap_or(name);
        let plain = plain.strip_suffix(".zst").unwrap_or(plain);
        let (stem, extension) = plain.strip_prefix(cluster)?.strip_prefix('-')?.rsplit_once('.')?;
        let [tag, last, after, time, timeline, label] = stem.rsplitn(6, '-').collect_array()?;
        let (tag, unwatched) = tag.split_once('_').unwrap_or((tag, ""));
        let piece = Self {
            lineage: Lineage::of_label(label)?,
            timeline: timeline.to_owned(),
            kind: if extension == "db" { TimelineFileKind::Base } else { TimelineFileKind::Segment },
            time: clock::read_compact(time)?,
            after: after.parse().ok()?,
            last: last.parse().ok()?,
            tag: u32::from_str_radix(tag, 16).ok()?,
            unwatched: unwatched.split('_').filter_map(clock::read_compact).collect_array(),
            name: String::new(),
            size,
        };
        let piece = piece.named(cluster, &name[plain.len()..]);
        let is_ordered =
            piece.after == piece.last || piece.after < piece.last && piece.kind == TimelineFileKind::Segment;
        // A name in another notation is not ours to delete.
        (piece.name == name && is_ordered && piece.last < i64::MAX && timeline.len() == 8 && is_list(timeline))
            .then_some(piece)
    }

    /// Parses the name of any cluster's file. Also returns that cluster.
    #[must_use]
    pub fn read_any(name: &str) -> Option<(&str, Self)> {
        name.match_indices('-').find_map(|(end, _)| Some((&name[..end], Self::read(&name[..end], name, 0)?)))
    }

    /// This file with the name that its other fields give it. `suffix` is that of its packing.
    #[must_use]
    pub fn named(self, cluster: &str, suffix: &str) -> Self {
        let Self { timeline, after, last, tag, .. } = &self;
        let (label, time) = (self.lineage.label(), clock::compact(self.time));
        let extension = if self.is_base() { "db" } else { "seg" };
        let unwatched = self.unwatched.into_iter().flatten().map(|end| format!("_{}", clock::compact(end))).join("");
        let name =
            format!("{cluster}-{label}-{timeline}-{time}-{after}-{last}-{tag:08x}{unwatched}.{extension}{suffix}");
        let second = |time| clock::read_compact(&clock::compact(time)).unwrap_or(time);
        Self { name, time: second(self.time), unwatched: self.unwatched.map(|ends| ends.map(second)), ..self }
    }

    /// What the names of its timeline begin with. Their time follows, so a store lists them in that order.
    #[must_use]
    pub fn stem(&self) -> &str {
        self.name.rmatch_indices('-').nth(3).map_or("", |(end, _)| &self.name[..=end])
    }

    /// Whether it is a snapshot.
    #[must_use]
    pub fn is_base(&self) -> bool {
        self.kind == TimelineFileKind::Base
    }

    /// Whether reading it takes a private key.
    #[must_use]
    pub fn is_encrypted(&self) -> bool {
        self.name.ends_with(".age")
    }

    /// Its last revision, and its time.
    #[must_use]
    pub fn end(&self) -> Point {
        Point { revision: self.last, time: self.time }
    }
}
