//! Which snapshots of one series have expired.

use crate::series::Entry;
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
    /// The files to delete, out of those of one cluster ID. Never includes `good`, which was just verified, or [`Self::of_twins`].
    #[must_use]
    pub fn expired(self, entries: &[Entry], good: &str, now: Timestamp) -> Vec<String> {
        let (mut newest_first, _) = split_twins(entries, good);
        newest_first.sort_by_key(|entry| Reverse((entry.position(now), &entry.name)));
        self.apply(&newest_first, good, now)
    }

    /// The same for names without a cluster ID. They may span restores, so only the clock orders them. Ignores times in the future.
    #[must_use]
    pub fn expired_by_time(self, entries: &[Entry], good: &str, now: Timestamp) -> Vec<String> {
        let mut newest_first: Vec<&Entry> = entries.iter().filter(|entry| !entry.is_ahead(now)).collect();
        newest_first.sort_by(|a, b| b.cmp(a));
        self.apply(&newest_first, good, now)
    }

    /// The snapshots that cannot be from the past of `good`, but are from another cluster with its ID.
    #[must_use]
    pub fn of_twins<'a>(entries: &'a [Entry], good: &str) -> Vec<&'a Entry> {
        split_twins(entries, good).1
    }

    fn apply(self, newest_first: &[&Entry], good: &str, now: Timestamp) -> Vec<String> {
        if self == Self::default() {
            return Vec::new();
        }
        let mut kept = vec![good];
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

    fn is_recent(self, entry: &Entry, now: Timestamp) -> bool {
        self.days.is_some_and(|days| now.as_second() - entry.taken.as_second() <= i64::from(days) * DAY)
    }
}

/// The snapshots that may be from the past of `good`, and the others. Unless that one is listed, none is known to be older.
///
/// A cluster's revision never goes down. So another cluster has saved one that is higher than that of `good`, and one that is lower than
/// an earlier snapshot's. A name that is later than `good` shows a wrong clock instead.
fn split_twins<'a>(entries: &'a [Entry], good: &str) -> (Vec<&'a Entry>, Vec<&'a Entry>) {
    let Some(good) = entries.iter().find(|entry| entry.name == good) else {
        return (Vec::new(), entries.iter().collect());
    };
    let mut by_time: Vec<&Entry> = entries.iter().collect();
    by_time.sort();
    let (mut own, mut others, mut reached) = (Vec::new(), Vec::new(), i64::MIN);
    for entry in by_time {
        if entry.revision > good.revision || entry.revision < reached && !entry.is_ahead(good.taken) {
            others.push(entry);
        } else {
            reached = reached.max(entry.revision);
            own.push(entry);
        }
    }
    (own, others)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::series::Series;
    use proptest::prelude::*;

    const NOW: i64 = 1_800_000_000;

    fn at(seconds: i64) -> Timestamp {
        Timestamp::from_second(NOW + seconds).unwrap()
    }

    fn entry(seconds: i64, revision: i64) -> Entry {
        let series = Series::new("etcd", "main-0123abcd");
        series.entry(&series.name(at(seconds), revision)).unwrap()
    }

    fn entries() -> impl Strategy<Value = Vec<Entry>> {
        let one = (-40 * DAY..4 * DAY, 1..9_i64).prop_map(|(seconds, revision)| entry(seconds, revision));
        prop::collection::btree_set(one, 1..12).prop_map(|entries| entries.into_iter().collect())
    }

    fn may_precede(one: &Entry, good: &Entry, all: &[Entry]) -> bool {
        let went_down = all
            .iter()
            .any(|other| other.taken < one.taken && (one.revision + 1..=good.revision).contains(&other.revision));
        one.revision <= good.revision && (!went_down || one.is_ahead(good.taken))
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
                let counted = entries.iter().filter(|one| if has_id { may_precede(one, good, &entries) } else { !one.is_ahead(now) });
                let newer = counted.clone().filter(|other| if has_id { other.position(now) > entry.position(now) } else { *other > entry });
                let by_number = newer.count() < keep.map_or(AT_LEAST, |keep| keep as usize) || counted.clone().all(|other| other != entry);
                let by_age = days.is_some_and(|days| entry.taken.as_second() >= NOW - i64::from(days) * DAY);
                let kept = by_number || by_age || entry == good || (keep, days) == (None, None);
                prop_assert_eq!(expired.contains(&entry.name), !kept, "{:?}", entry);
            }
            // A second run deletes nothing more of them.
            let is_left = |entry: &&Entry| !expired.contains(&entry.name) && (!has_id || may_precede(entry, good, &entries));
            let rest: Vec<Entry> = entries.iter().filter(is_left).cloned().collect();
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
        assert_eq!(Retention::of_twins(&entries, &entries[3].name), [&entries[0], &entries[1]]);
    }

    #[test]
    fn two_sites_with_one_id_leave_each_other_their_newest_snapshots() {
        let (retention, mut entries) = (Retention { keep: Some(3), ..Retention::default() }, Vec::new());
        for hour in 0..10 {
            for new in [entry(hour * 3600, 100 + hour), entry(hour * 3600 + 2, 9000 + hour)] {
                entries.push(new.clone());
                let expired = retention.expired(&entries, &new.name, new.taken);
                entries.retain(|entry| !expired.contains(&entry.name));
            }
        }
        let revisions: Vec<i64> = entries.iter().map(|entry| entry.revision).collect();
        assert_eq!(revisions, [107, 9007, 108, 9008, 109, 9009]);
    }

    #[test]
    fn tiers_keep_the_last_of_each_period() {
        let (series, now) = (Series::new("etcd", "main"), "2026-03-10T12:30:00Z".parse::<Timestamp>().unwrap());
        let name =
            |halves: i64| series.name(Timestamp::from_second(now.as_second() - halves * 1800).unwrap(), 1) + ".zst.age";
        let mut entries: Vec<Entry> =
            (-9..48 * 100).map(|halves| series.packed_entry(&name(halves)).unwrap()).collect();
        let expired = Retention { keep: Some(1), days: None, tiers: [2, 2, 2, 3] }.expired(&entries, &name(0), now);
        let expired = std::collections::BTreeSet::from_iter(expired);
        entries.retain(|entry| !expired.contains(&entry.name));
        let kept: Vec<String> = entries.iter().map(|entry| entry.taken.strftime("%m-%d %H:%M").to_string()).collect();
        assert_eq!(kept, ["03-10 12:30", "03-10 11:30", "03-09 23:30", "03-08 23:30", "02-28 23:30", "01-31 23:30"]);
    }
}
