//! Revisions and times that can be restored.

pub use etcd_facts::timelines::Point;
use jiff::Timestamp;

/// Two points, and all between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    /// The first one.
    pub from: Point,
    /// The last one.
    pub to: Point,
}

/// What to go back to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
pub enum RestorePoint {
    /// The last revision.
    #[display("the latest revision")]
    Latest,
    /// This revision.
    #[display("revision {_0}")]
    Revision(i64),
    /// The last revision that had been received at this time.
    Time(Timestamp),
}

impl RestorePoint {
    /// The revision, if it is one.
    #[must_use]
    pub fn revision(self) -> Option<i64> {
        match self {
            Self::Revision(revision) => Some(revision),
            Self::Latest | Self::Time(_) => None,
        }
    }

    /// Whether the point is not after it.
    #[must_use]
    pub fn admits(self, point: Point) -> bool {
        match self {
            Self::Latest => true,
            Self::Revision(revision) => point.revision <= revision,
            Self::Time(time) => point.time <= time,
        }
    }
}

impl Span {
    /// Whether a revision number is in both.
    #[must_use]
    pub fn overlaps(&self, other: Self) -> bool {
        self.to.revision >= other.from.revision && self.from.revision <= other.to.revision
    }

    /// Whether the target is in it. Each span has a last revision.
    #[must_use]
    pub fn has(&self, target: RestorePoint) -> bool {
        match target {
            RestorePoint::Latest => true,
            RestorePoint::Revision(revision) => (self.from.revision..=self.to.revision).contains(&revision),
            RestorePoint::Time(time) => (self.from.time..=self.to.time).contains(&time),
        }
    }
}

/// The revisions between these spans of one cluster ID that none has. Each gap has the nearest points that can be restored.
pub fn gaps(spans: impl IntoIterator<Item = Span>) -> Vec<Span> {
    let mut spans = Vec::from_iter(spans);
    spans.sort();
    let (mut gaps, mut reached) = (Vec::new(), None::<Point>);
    for span in spans {
        let before = reached.filter(|end| end.revision + 1 < span.from.revision);
        gaps.extend(before.map(|from| Span { from, to: span.from }));
        reached = reached.max(Some(span.to));
    }
    gaps
}
