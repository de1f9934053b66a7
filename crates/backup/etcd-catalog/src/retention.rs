//! Which snapshots of one series have expired.

use crate::ended::Division;
use crate::series::SeriesEntry;
use jiff::Timestamp;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// In seconds.
const DAY: i64 = 24 * 60 * 60;
/// How many snapshots to keep if only the age is limited, because a clock that jumps ahead makes all of them old.
const AT_LEAST: usize = 3;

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

impl Retention {
    /// The files to delete, out of those of one cluster ID. Never includes `good`, which was just verified, or the snapshots of a
    /// history that has [ended](crate::ended).
    #[must_use]
    pub fn expired(self, entries: &[SeriesEntry], good: &str, now: Timestamp) -> Vec<String> {
        let mut division = Division::of(entries, good);
        division.current.sort_by_key(|entry| Reverse((entry.position(now), &entry.name)));
        self.apply(&division, good, now)
    }

    /// The expired snapshots among names without a cluster ID. They may span restores, so only the clock orders them. Ignores times in the future.
    #[must_use]
    pub fn expired_by_time(self, entries: &[SeriesEntry], good: &str, now: Timestamp) -> Vec<String> {
        let mut division = Division::of(entries, good);
        division.current.retain(|entry| !entry.is_ahead(now));
        division.current.sort_by(|a, b| b.cmp(a));
        self.apply(&division, good, now)
    }

    fn apply(self, division: &Division<'_>, good: &str, now: Timestamp) -> Vec<String> {
        if self == Self::default() {
            return Vec::new();
        }
        let newest_first = &division.current;
        let mut kept = vec![good];
        kept.extend(division.witness.map(|witness| witness.name.as_str()));
        for (count, format) in self.tiers.into_iter().zip(["%Y%m%d%H", "%Y%m%d", "%G%V", "%Y%m"]) {
            let mut periods = BTreeMap::new();
            for entry in newest_first.iter().filter(|entry| !entry.is_ahead(now)) {
                periods.entry(entry.taken.strftime(format).to_string()).or_insert(entry.name.as_str());
            }
            kept.extend(periods.into_values().rev().zip(0..count).map(|(name, _)| name));
        }
        let count = self.keep.map_or(AT_LEAST, |keep| usize::try_from(keep).unwrap_or(usize::MAX));
        let old = newest_first.iter().skip(count).filter(|entry| !self.is_recent(entry, now));
        old.filter(|entry| !kept.contains(&entry.name.as_str())).map(|entry| entry.name.clone()).collect()
    }

    fn is_recent(self, entry: &SeriesEntry, now: Timestamp) -> bool {
        self.days.is_some_and(|days| now.as_second() - entry.taken.as_second() <= i64::from(days) * DAY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ended::last_snapshot;
    use crate::series::Series;
    use proptest::prelude::*;

    const NOW: i64 = 1_800_000_000;

    fn at(seconds: i64) -> Timestamp {
        Timestamp::from_second(NOW + seconds).unwrap()
    }

    fn entry(seconds: i64, revision: i64) -> SeriesEntry {
        let series = Series::new("etcd", "main-0123abcd");
        series.entry(&series.name(at(seconds), revision)).unwrap()
    }

    fn entries() -> impl Strategy<Value = Vec<SeriesEntry>> {
        let one = (-40 * DAY..4 * DAY, 1..9_i64).prop_map(|(seconds, revision)| entry(seconds, revision));
        prop::collection::btree_set(one, 1..12).prop_map(|entries| entries.into_iter().collect())
    }

    /// Whether the revision has gone down anywhere between this snapshot and `good`.
    fn has_ended(one: &SeriesEntry, good: &SeriesEntry, all: &[SeriesEntry]) -> bool {
        let between = || all.iter().filter(|other| (one..=good).contains(other));
        between().any(|earlier| between().any(|later| later > earlier && later.revision < earlier.revision))
    }

    fn may_precede(one: &SeriesEntry, good: &SeriesEntry, all: &[SeriesEntry]) -> bool {
        one.revision <= good.revision && !has_ended(one, good, all)
    }

    fn is_witness(one: &SeriesEntry, good: &SeriesEntry, all: &[SeriesEntry]) -> bool {
        let last = all.iter().filter(|other| has_ended(other, good, all)).max();
        let lower =
            |last: &SeriesEntry| all.iter().filter(|other| *other <= good && other.revision < last.revision).max();
        last.and_then(lower) == Some(one)
    }

    proptest! {
        /// The verified snapshot is always kept, and others are deleted only if neither number nor age keeps them.
        #[test]
        fn only_expired_snapshots_are_deleted(
            entries in entries(),
            good: prop::sample::Index,
            keep in prop::option::of(1..6_u32),
            days in prop::option::of(1..20_u32),
            has_id: bool,
        ) {
            let (good, now) = (good.get(&entries), at(0));
            let retention = Retention { keep, days, tiers: [0; 4] };
            let expire = if has_id { Retention::expired } else { Retention::expired_by_time };
            let expired = expire(retention, &entries, &good.name, now);
            for entry in &entries {
                let counted = entries.iter().filter(|one| may_precede(one, good, &entries) && (has_id || !one.is_ahead(now)));
                let newer = counted.clone().filter(|other| if has_id { other.position(now) > entry.position(now) } else { *other > entry });
                let by_number = newer.count() < keep.map_or(AT_LEAST, |keep| keep as usize) || counted.clone().all(|other| other != entry);
                let by_age = days.is_some_and(|days| entry.taken.as_second() >= NOW - i64::from(days) * DAY);
                let kept = by_number || by_age || entry == good || is_witness(entry, good, &entries) || (keep, days) == (None, None);
                prop_assert_eq!(expired.contains(&entry.name), !kept, "{:?}", entry);
            }
            // A second run deletes nothing more of them.
            let rest: Vec<SeriesEntry> = entries.iter().filter(|entry| !expired.contains(&entry.name)).cloned().collect();
            prop_assert!(expire(retention, &rest, &good.name, now).is_empty());
        }
    }

    #[test]
    fn names_from_a_clock_that_was_ahead_displace_no_newer_snapshot() {
        let ahead = [7, 8, 9].map(|hours| entry(hours * 3600, 3));
        let entries = [&ahead[..], &[entry(-7200, 7), entry(-3600, 9), entry(0, 11)]].concat();
        let retention = Retention { keep: Some(3), ..Retention::default() };
        // Also once their time has come.
        for now in [at(0), at(DAY)] {
            let mut expired = retention.expired(&entries, &entry(0, 11).name, now);
            expired.sort();
            assert_eq!(expired, ahead.clone().map(|entry| entry.name));
        }
        assert!(retention.expired_by_time(&entries, &entry(0, 11).name, at(0)).is_empty());
    }

    #[test]
    fn a_cluster_that_was_recreated_with_its_id_deletes_only_its_own() {
        let entries = [entry(-900, 500), entry(-800, 600), entry(-60, 2), entry(0, 4)];
        let retention = Retention { keep: Some(1), ..Retention::default() };
        assert_eq!(retention.expired(&entries, &entries[3].name, at(0)), [entry(-60, 2).name]);
        assert_eq!(last_snapshot(&entries, &entries[3].name), Some(&entries[1]));
    }

    /// The revisions that are left after one backup an hour with each of these.
    fn left_of(revisions: impl IntoIterator<Item = i64>, keep: u32) -> Vec<i64> {
        let (retention, mut entries) = (Retention { keep: Some(keep), ..Retention::default() }, Vec::new());
        for (hour, revision) in (0..).zip(revisions) {
            let new = entry(hour * 3600, revision);
            entries.push(new.clone());
            let expired = retention.expired(&entries, &new.name, new.taken);
            entries.retain(|entry| !expired.contains(&entry.name));
        }
        entries.iter().map(|entry| entry.revision).collect()
    }

    #[test]
    fn an_ended_history_stays_after_the_new_one_has_passed_its_revision() {
        assert_eq!(left_of([30, 40, 50, 1, 20, 60, 70, 80, 90], 2), [40, 50, 20, 80, 90]);
        assert_eq!(left_of([50, 1, 60, 70, 1, 80, 90], 1), [50, 1, 70, 1, 90]);
    }

    #[test]
    fn two_sites_with_one_id_delete_nothing_of_each_other() {
        let revisions = Vec::from_iter((0..10).flat_map(|hour| [100 + hour, 9000 + hour]));
        assert_eq!(left_of(revisions.clone(), 3), revisions);
    }

    #[test]
    fn a_marker_ends_a_history_until_its_snapshots_are_removed() {
        let [old, first, second] = [entry(-900, 5), entry(-60, 8), entry(0, 9)];
        let names = [old.name.clone(), Series::marker_of(&first.name), first.name.clone(), second.name.clone()];
        let entries =
            Series::new("etcd", "main-0123abcd").with_markers(names.iter().map(String::as_str), Series::entry);
        let retention = Retention { keep: Some(1), ..Retention::default() };
        assert_eq!(retention.expired(&entries, &second.name, at(0)), [first.name]);
        assert_eq!(last_snapshot(&entries, &second.name), Some(&old));
        assert_eq!(last_snapshot(&entries[1..], &second.name), None);
    }

    #[test]
    fn tiers_keep_the_last_of_each_period() {
        let (series, now) = (Series::new("etcd", "main"), "2026-03-10T12:30:00Z".parse::<Timestamp>().unwrap());
        let name =
            |halves: i64| series.name(Timestamp::from_second(now.as_second() - halves * 1800).unwrap(), 1) + ".zst.age";
        let mut entries: Vec<SeriesEntry> =
            (-9..48 * 100).map(|halves| series.packed_entry(&name(halves)).unwrap()).collect();
        let expired = Retention { keep: Some(1), days: None, tiers: [2, 2, 2, 3] }.expired(&entries, &name(0), now);
        let expired = std::collections::BTreeSet::from_iter(expired);
        entries.retain(|entry| !expired.contains(&entry.name));
        let kept: Vec<String> = entries.iter().map(|entry| entry.taken.strftime("%m-%d %H:%M").to_string()).collect();
        assert_eq!(kept, ["03-10 12:30", "03-10 11:30", "03-09 23:30", "03-08 23:30", "02-28 23:30", "01-31 23:30"]);
    }
}
