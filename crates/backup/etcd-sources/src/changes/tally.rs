//! Counts deleted keys, and keeps their common prefix instead of their names.

use super::collector::TimedRevision;
use super::text::SHOWN;

#[derive(Clone)]
pub(super) struct Tally {
    pub(super) first: TimedRevision,
    pub(super) last: TimedRevision,
    pub(super) count: u64,
    pub(super) prefix: Vec<u8>,
    /// The revision that has created the newest of the keys.
    pub(super) created: i64,
    /// With a shorter prefix, its undo would bring back a key of another row.
    shortest: usize,
}

impl Tally {
    pub(super) fn of(key: &[u8], created: i64, revision: TimedRevision) -> Self {
        Self {
            first: revision,
            last: revision,
            count: 1,
            prefix: key[..key.len().min(SHOWN)].to_vec(),
            created,
            shortest: 0,
        }
    }

    /// Whether the revision before both has the keys of both, and one undo would bring back only those.
    pub(super) fn can_join(&self, other: &Self) -> bool {
        self.created.max(other.created) < self.first.number.min(other.first.number)
            && self.common(other) >= self.shortest
    }

    /// Notes a deletion that belongs to another row.
    pub(super) fn exclude(&mut self, other: &Self) {
        if other.count > 1 || other.created < self.first.number {
            let common = self.common(other);
            let may_overlap = common == other.prefix.len() && other.count > 1;
            self.shortest = self.shortest.max(if may_overlap { usize::MAX } else { common + 1 });
        }
    }

    fn common(&self, other: &Self) -> usize {
        self.prefix.iter().zip(&other.prefix).take_while(|(one, other)| one == other).count()
    }

    pub(super) fn join(&mut self, later: &Self) {
        self.prefix.truncate(self.common(later));
        self.first = std::cmp::min_by_key(self.first, later.first, |revision| revision.number);
        self.last = later.last;
        self.count += later.count;
        self.created = self.created.max(later.created);
    }
}
