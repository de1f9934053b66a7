//! The snapshots of one cluster in one directory: their names, and which of them have expired.

use ansible_protocol::clock;
use jiff::Timestamp;

/// How many seconds the times in names may be ahead, because several runs in the same second use the following ones.
const MOMENT: i64 = 60;
/// In seconds.
const DAY: i64 = 24 * 60 * 60;
/// How many snapshots to keep if only the age is limited, because a clock that jumps ahead makes all of them old.
const AT_LEAST: usize = 3;

/// The files named `PREFIX-CLUSTER-TIME-REVISION.db`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Series {
    start: String,
}

/// The parts of a file name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    /// When the snapshot was saved.
    pub taken: Timestamp,
    /// Its revision.
    pub revision: i64,
    /// The whole name.
    pub name: String,
}

/// How many snapshots to keep, and for how long.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Retention {
    /// The number of snapshots.
    pub keep: Option<u32>,
    /// The number of days.
    pub days: Option<u32>,
    /// Of how many hours, days, weeks and months that have any to keep the last one, in UTC.
    pub tiers: [u32; 4],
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

    pub(crate) fn name(&self, taken: Timestamp, revision: i64) -> String {
        format!("{}{}-{revision}.db", self.start, clock::compact(taken))
    }

    /// The time for the name of a new snapshot. If there already is one from the same second, the new one gets the next
    /// second. Names that are far ahead are ignored, because they come from a wrong clock.
    pub(crate) fn free_time(entries: &[Entry], taken: Timestamp) -> Timestamp {
        let ahead = |entry: &&Entry| (0..MOMENT).contains(&(entry.taken.as_second() - taken.as_second()));
        let last = entries.iter().filter(ahead).map(|entry| entry.taken.as_second() + 1).max();
        last.and_then(|next| Timestamp::from_second(next).ok()).unwrap_or(taken)
    }

    /// Like [`Self::entry`], also for a copy that is compressed or encrypted.
    #[must_use]
    pub fn packed_entry(&self, name: &str) -> Option<Entry> {
        let decrypted = name.strip_suffix(".age").unwrap_or(name);
        let entry = self.entry(decrypted.strip_suffix(".zst").unwrap_or(decrypted))?;
        Some(Entry { name: name.to_owned(), ..entry })
    }

    /// Parses a file name, if it belongs to the series.
    #[must_use]
    pub fn entry(&self, name: &str) -> Option<Entry> {
        let (time, revision) = name.strip_prefix(&self.start)?.strip_suffix(".db")?.split_once('-')?;
        let taken = clock::read_compact(time)?;
        let entry = Entry { taken, revision: revision.parse().ok()?, name: name.to_owned() };
        // A name in another notation does not belong to the series.
        (self.name(taken, entry.revision) == name).then_some(entry)
    }
}

impl Entry {
    /// Whether the time in the name is from a wrong clock, so that the file may not be the newest.
    #[must_use]
    pub fn is_ahead(&self, now: Timestamp) -> bool {
        self.taken.as_second() > now.as_second() + DAY
    }
}

impl Retention {
    /// The files to delete, out of all entries. Never includes `good`, which was just verified, and ignores files with
    /// a time in the future.
    #[must_use]
    pub fn expired(self, entries: &[Entry], good: &str, now: Timestamp) -> Vec<String> {
        if self == Self::default() {
            return Vec::new();
        }
        let mut newest_first: Vec<&Entry> = entries.iter().filter(|entry| !entry.is_ahead(now)).collect();
        newest_first.sort_by(|a, b| b.cmp(a));
        let count = self.keep.map_or(AT_LEAST, |keep| usize::try_from(keep).unwrap_or(usize::MAX));
        let age = |entry: &Entry| now.as_second() - entry.taken.as_second();
        let is_recent = |entry: &Entry| self.days.is_some_and(|days| age(entry) <= i64::from(days) * DAY);
        let mut kept = vec![good];
        for (periods, format) in self.tiers.into_iter().zip(["%Y%m%d%H", "%Y%m%d", "%G%V", "%Y%m"]) {
            let mut last = newest_first.clone();
            last.dedup_by_key(|entry| entry.taken.strftime(format).to_string());
            kept.extend(last.into_iter().zip(0..periods).map(|(entry, _)| entry.name.as_str()));
        }
        let old = newest_first
            .into_iter()
            .skip(count)
            .filter(|entry| !kept.contains(&entry.name.as_str()) && !is_recent(entry));
        old.map(|entry| entry.name.clone()).collect()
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

    fn names() -> impl Strategy<Value = Vec<String>> {
        let name = (-40..4_i64, 0..DAY, 1..9_i64).prop_map(|(days, seconds, revision)| {
            main().name(Timestamp::from_second(NOW + days * DAY + seconds).unwrap(), revision)
        });
        prop::collection::btree_set(name, 1..12).prop_map(|names| names.into_iter().collect())
    }

    proptest! {
        /// The name does not exist yet, and is later than all others, except those from a wrong clock.
        #[test]
        fn a_later_snapshot_has_a_later_name(seconds in prop::collection::vec(-100..200_i64, 0..40)) {
            let at = |second: i64| Timestamp::from_second(NOW + second).unwrap();
            let entries: Vec<Entry> = seconds.iter().map(|second| main().entry(&main().name(at(*second), 1)).unwrap()).collect();
            let time = Series::free_time(&entries, at(0));
            prop_assert!(time >= at(0) && time <= at(MOMENT));
            prop_assert!(!entries.iter().any(|entry| entry.taken == time) || time == at(MOMENT));
            prop_assert!(entries.iter().all(|entry| entry.taken < time || entry.taken >= at(MOMENT)));
        }

        /// The verified snapshot is always kept, and others are deleted only if neither number nor age keeps them.
        #[test]
        fn only_expired_snapshots_are_deleted(
            names in names(),
            good: prop::sample::Index,
            keep in prop::option::of(1..6_u32),
            days in prop::option::of(1..20_u32),
        ) {
            let entries: Vec<Entry> = names.iter().map(|name| main().entry(name).unwrap()).collect();
            let good = &entries[good.index(entries.len())].name;
            let retention = Retention { keep, days, tiers: [0; 4] };
            let expired = retention.expired(&entries, good, Timestamp::from_second(NOW).unwrap());
            prop_assert!(!expired.contains(good));
            for entry in &entries {
                let now = Timestamp::from_second(NOW).unwrap();
                let newer = entries.iter().filter(|other| *other > entry && !other.is_ahead(now)).count();
                let by_number = newer < keep.map_or(AT_LEAST, |keep| keep as usize) || entry.is_ahead(now);
                let by_age = days.is_some_and(|days| entry.taken.as_second() >= NOW - i64::from(days) * DAY);
                let kept = by_number || by_age || entry.name == *good || (keep, days) == (None, None);
                prop_assert_eq!(expired.contains(&entry.name), !kept, "{:?}", entry);
            }
            // A second run deletes nothing.
            let rest: Vec<Entry> = entries.iter().filter(|entry| !expired.contains(&entry.name)).cloned().collect();
            prop_assert!(retention.expired(&rest, good, Timestamp::from_second(NOW).unwrap()).is_empty());
        }
    }

    #[test]
    fn tiers_keep_the_last_of_each_period() {
        let (series, now) = (Series::new("etcd", "main"), "2026-03-10T12:30:00Z".parse::<Timestamp>().unwrap());
        let name =
            |halves: i64| series.name(Timestamp::from_second(now.as_second() - halves * 1800).unwrap(), 1) + ".zst.age";
        let mut entries: Vec<Entry> = (0..48 * 100).map(|halves| series.packed_entry(&name(halves)).unwrap()).collect();
        let expired = Retention { keep: Some(1), days: None, tiers: [2, 2, 2, 3] }.expired(&entries, &name(0), now);
        let expired = std::collections::BTreeSet::from_iter(expired);
        entries.retain(|entry| !expired.contains(&entry.name));
        let kept: Vec<String> = entries.iter().map(|entry| entry.taken.strftime("%m-%d %H:%M").to_string()).collect();
        assert_eq!(kept, ["03-10 12:30", "03-10 11:30", "03-09 23:30", "03-08 23:30", "02-28 23:30", "01-31 23:30"]);
    }
}
