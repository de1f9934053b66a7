//! The snapshots of one cluster in one directory: their names, and their order.

use crate::ids::{FROM, is_list};
use etcd_facts::clock;
use jiff::Timestamp;

/// How many seconds the times in names may be ahead, because several runs in the same second use the following ones.
const MOMENT: i64 = 60;

/// What follows the name of a snapshot in the name of its marker.
const MARKER: &str = ".new-history";

/// The files named `PREFIX-CLUSTER-TIME-REVISION.db`. If `CLUSTER` ends with an ID, those that it was restored from may follow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Series {
    start: String,
}

/// The parts of a file name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SeriesEntry {
    /// When the snapshot was saved.
    pub taken: Timestamp,
    /// Its revision.
    pub revision: i64,
    /// The whole name.
    pub name: String,
}

impl Series {
    /// The series of a cluster.
    #[must_use]
    pub fn new(prefix: &str, cluster: &str) -> Self {
        Self { start: format!("{prefix}-{cluster}-") }
    }

    /// Whether the string is valid as prefix or cluster name.
    #[must_use]
    pub fn is_word(text: &str) -> bool {
        text.starts_with(|first: char| first.is_ascii_alphanumeric())
            && text.chars().all(|other| other.is_ascii_alphanumeric() || "._-".contains(other))
            && text.len() <= 100
    }

    /// The name of a snapshot.
    #[must_use]
    pub fn name(&self, taken: Timestamp, revision: i64) -> String {
        format!("{}{}-{revision}.db", self.start, clock::compact(taken))
    }

    /// The time for the name of a new snapshot. If there already is one from the same second, the new one gets the next
    /// second. Names that are far ahead are ignored, because they come from a wrong clock.
    #[must_use]
    pub fn free_time(entries: &[SeriesEntry], taken: Timestamp) -> Timestamp {
        let ahead = |entry: &&SeriesEntry| (0..MOMENT).contains(&(entry.taken.as_second() - taken.as_second()));
        let last = entries.iter().filter(ahead).map(|entry| entry.taken.as_second() + 1).max();
        last.and_then(|next| Timestamp::from_second(next).ok()).unwrap_or(taken)
    }

    /// The snapshot that was taken last. A time in the future proves nothing.
    #[must_use]
    pub fn last_taken(entries: &[SeriesEntry], now: Timestamp) -> Option<&SeriesEntry> {
        entries.iter().filter(|entry| !entry.is_ahead(now) && !entry.is_marker()).max()
    }

    /// Like [`Self::entry`], also for a copy that is compressed or encrypted.
    #[must_use]
    pub fn packed_entry(&self, name: &str) -> Option<SeriesEntry> {
        let decrypted = name.strip_suffix(".age").unwrap_or(name);
        let entry = self.entry(decrypted.strip_suffix(".zst").unwrap_or(decrypted))?;
        Some(SeriesEntry { name: name.to_owned(), ..entry })
    }

    /// The name of the file which says that this snapshot does not continue the earlier ones, although its revision is no lower.
    #[must_use]
    pub fn marker_of(snapshot: &str) -> String {
        format!("{snapshot}{MARKER}")
    }

    /// The snapshots among these names that `entry` selects, and the markers. A marker comes just before its snapshot, and has a lower
    /// revision than any.
    pub fn with_markers<'a>(
        &self,
        names: impl Iterator<Item = &'a str>,
        entry: impl Fn(&Self, &str) -> Option<SeriesEntry>,
    ) -> Vec<SeriesEntry> {
        names.filter_map(|name| entry(self, name).or_else(|| self.marker(name))).collect()
    }

    fn marker(&self, name: &str) -> Option<SeriesEntry> {
        let snapshot = self.entry(name.strip_suffix(MARKER)?)?;
        Some(SeriesEntry { revision: i64::MIN, name: name.to_owned(), ..snapshot })
    }

    /// Parses a file name, if it belongs to the series.
    #[must_use]
    pub fn entry(&self, name: &str) -> Option<SeriesEntry> {
        let rest = name.strip_prefix(&self.start)?;
        let restored = rest.strip_prefix(FROM).and_then(|rest| rest.split_once('-')).filter(|(ids, _)| is_list(ids));
        let has_id = self.start.rsplit('-').nth(1).is_some_and(is_list);
        let rest = restored.filter(|_| has_id).map_or(rest, |(_, rest)| rest);
        let (time, revision) = rest.strip_suffix(".db")?.split_once('-')?;
        let taken = clock::read_compact(time)?;
        let entry = SeriesEntry { taken, revision: revision.parse().ok()?, name: name.to_owned() };
        // A name in another notation does not belong to the series.
        (entry.revision.to_string() == revision).then_some(entry)
    }
}

impl SeriesEntry {
    /// Whether it is no snapshot, but the [marker](Series::marker_of) of one.
    #[must_use]
    pub fn is_marker(&self) -> bool {
        self.name.ends_with(MARKER)
    }

    /// Whether the time in the name is in the future, so that it is from a wrong clock.
    #[must_use]
    pub fn is_ahead(&self, now: Timestamp) -> bool {
        self.taken.as_second() > now.as_second() + MOMENT
    }

    /// Whether a later backup with the same cluster ID has a lower revision. Then the data has gone back, as with an image of the disk, or
    /// this snapshot is from another cluster with that ID.
    #[must_use]
    pub fn is_abandoned_by(&self, later: &Self) -> bool {
        self.revision > later.revision && self.taken < later.taken
    }

    /// Its place among the snapshots of one cluster ID: the newest is the greatest. The clock only breaks a tie.
    #[must_use]
    pub fn position(&self, now: Timestamp) -> impl Ord + use<> {
        (self.revision, !self.is_ahead(now), self.taken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    const NOW: i64 = 1_800_000_000;

    fn main() -> Series {
        Series::new("etcd", "main")
    }

    #[test_case("etcd-main-20260102T030405Z-4711.db", Some((1_767_323_045, 4711)))]
    #[test_case("etcd-main-20260102T030405Z-4711.db.old", None)]
    #[test_case("etcd-main-20260102T030405Z.db", None; "no revision")]
    #[test_case("etcd-main-20260132T030405Z-1.db", None; "no such day")]
    #[test_case("etcd-main-20260102T030405Z-04711.db", None; "another notation")]
    #[test_case("etcd-main-2-20260102T030405Z-4711.db", None; "another cluster")]
    #[test_case("etcd-other-20260102T030405Z-4711.db", None; "another name")]
    #[test_case(".etcd-main-20260102T030405Z-4711.db.quorum-1-1.part", None; "a temporary file")]
    #[test_case("etcd-main-from-0123abcd-20260102T030405Z-4711.db", None; "a cluster with a longer name")]
    #[test_case("db", None)]
    fn only_names_of_the_series_are_parsed(name: &str, wanted: Option<(i64, i64)>) {
        assert_eq!(main().entry(name).map(|entry| (entry.taken.as_second(), entry.revision)), wanted);
    }

    #[test_case("main", true)]
    #[test_case("pg-meta.v2_x", true)]
    #[test_case("", false)]
    #[test_case(".hidden", false)]
    #[test_case("a/b", false)]
    #[test_case("a b", false)]
    fn valid_parts_of_names(text: &str, wanted: bool) {
        assert_eq!(Series::is_word(text), wanted);
    }

    proptest! {
        /// The name does not exist yet, and is later than all others, except those from a wrong clock.
        #[test]
        fn a_later_snapshot_has_a_later_name(seconds in prop::collection::vec(-100..200_i64, 0..40)) {
            let at = |second: i64| Timestamp::from_second(NOW + second).unwrap();
            let entries: Vec<SeriesEntry> = seconds.iter().map(|second| main().entry(&main().name(at(*second), 1)).unwrap()).collect();
            let time = Series::free_time(&entries, at(0));
            prop_assert!(time >= at(0) && time <= at(MOMENT));
            prop_assert!(!entries.iter().any(|entry| entry.taken == time) || time == at(MOMENT));
            prop_assert!(entries.iter().all(|entry| entry.taken < time || entry.taken >= at(MOMENT)));
        }
    }
}
