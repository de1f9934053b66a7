//! Who writes how much, as tables.

use etcd_facts::size;
use etcd_facts::text::{duration, with_heading};
use etcd_facts::writes::{Fullness, WriteCount, WriteCounts, Writes};
use itertools::Itertools;
use jiff::Timestamp;
use serde::Serialize;
use std::cmp::Reverse;

/// What a database needs for a revision besides its key and its value: the name of the record, its metadata, and its place in a page.
const RECORD_BYTES: u64 = 50;

/// The largest writers of a period.
#[derive(Debug, Serialize)]
pub struct WriteRates {
    since: Option<String>,
    seconds: Option<f64>,
    total: Row,
    prefixes: Vec<Row>,
    resources: Vec<Row>,
    namespaces: Vec<Row>,
    managers: Vec<Row>,
    database: Option<Fullness>,
    /// If all clients go on writing like this, and nothing is compacted.
    seconds_until_full: Option<u64>,
}

#[derive(Debug, Serialize)]
struct Row {
    name: String,
    writes: u64,
    bytes: u64,
    writes_per_second: Option<f64>,
    bytes_per_second: Option<f64>,
}

impl WriteRates {
    /// The `limit` largest groups of each kind.
    #[must_use]
    pub fn new(writes: &Writes, database: Option<Fullness>, limit: usize) -> Self {
        let seconds = writes
            .period
            .map(|period| (period.latest - period.earliest) as f64 / 1000.0)
            .filter(|seconds| *seconds > 0.0);
        let largest = |groups: &WriteCounts| {
            let groups = groups.iter().sorted_by_key(|(_, count)| Reverse(**count));
            Vec::from_iter(groups.take(limit).map(|(name, count)| Row::new(name, *count, seconds)))
        };

        let growth = writes.unfiltered.bytes + writes.unfiltered.writes * RECORD_BYTES;
        let seconds_until_full = database.zip(seconds).filter(|_| growth > 0).map(|(database, seconds)| {
            (database.quota.saturating_sub(database.in_use) as f64 / growth as f64 * seconds) as u64
        });
        let since = writes.period.and_then(|period| Timestamp::from_second(period.earliest / 1000).ok());
        Self {
            since: since.map(|time| time.to_string()),
            seconds,
            total: Row::new("all", writes.total, seconds),
            prefixes: largest(&most_specific(&writes.prefixes)),
            resources: largest(&writes.resources),
            namespaces: largest(&writes.namespaces),
            managers: largest(&writes.managers),
            database,
            seconds_until_full: if database.is_some_and(|full| full.refuses_writes) {
                Some(0)
            } else {
                seconds_until_full
            },
        }
    }

    /// The sum, the forecast, and a table for each kind of group that has any.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let sum = format!("{} writes with {}", self.total.writes, amount(self.total.bytes as f64));
        let mut lines = vec![match (self.seconds, &self.since, self.total.cells()) {
            (Some(seconds), Some(since), [writes, bytes, _]) => {
                format!("{sum} in {} from {since} on: {writes} writes and {bytes} a second", duration(seconds as u64))
            }
            _ => sum,
        }];
        lines.extend(self.database.map(|database| self.forecast(database)));

        let [writes, bytes] = if self.seconds.is_some() { ["WRITES/S", "BYTES/S"] } else { ["WRITES", "BYTES"] };
        let tables = [
            ("RESOURCE", &self.resources),
            ("NAMESPACE", &self.namespaces),
            ("FIELD MANAGER", &self.managers),
            ("PREFIX", &self.prefixes),
        ];
        for (kind, rows) in tables.into_iter().filter(|(_, rows)| !rows.is_empty()) {
            lines.push(String::new());
            lines.extend(with_heading(&[writes, bytes, kind], rows.iter().map(|row| row.cells().into())));
        }
        lines
    }

    fn forecast(&self, Fullness { in_use, quota, refuses_writes }: Fullness) -> String {
        if refuses_writes {
            return "the database has reached its quota, and the alarm NOSPACE refuses writes: the command status has the steps".into();
        }
        let forecast = self.seconds_until_full.map_or_else(
            || "nothing fills it".to_owned(),
            |seconds| format!("all writes fill it in about {}, unless old revisions are compacted", duration(seconds)),
        );
        format!(
            "the database uses {} of its quota of {}; {forecast}",
            size(in_use.cast_signed()),
            size(quota.cast_signed())
        )
    }
}

impl Row {
    fn new(name: &str, WriteCount { bytes, writes }: WriteCount, seconds: Option<f64>) -> Self {
        let [writes_per_second, bytes_per_second] = [writes, bytes].map(|count| Some(count as f64 / seconds?));
        Self { name: name.to_owned(), writes, bytes, writes_per_second, bytes_per_second }
    }

    /// Its rates, or without times its sums, and its name.
    fn cells(&self) -> [String; 3] {
        let writes = self.writes_per_second.map_or_else(|| self.writes.to_string(), |rate| format!("{rate:.1}"));
        [writes, amount(self.bytes_per_second.unwrap_or(self.bytes as f64)), self.name.clone()]
    }
}

/// Leaves out a prefix whose writes all have a longer one. That follows it directly.
fn most_specific(prefixes: &WriteCounts) -> WriteCounts {
    let following = prefixes.iter().skip(1).map(Some).chain([None]);
    let kept = prefixes.iter().zip(following).filter(|((name, count), next)| {
        !(name.ends_with('/') && next.is_some_and(|(longer, same)| longer.starts_with(*name) && same == *count))
    });
    kept.map(|((name, count), _)| (name.clone(), *count)).collect()
}

fn amount(bytes: f64) -> String {
    if bytes < 10_000.0 { format!("{bytes:.0} B") } else { size(bytes as i64) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::changes::Interval;

    #[test]
    fn the_largest_writer_is_first_and_all_writes_fill_the_quota() {
        let count = |writes: u64| WriteCount { writes, bytes: writes * 950 };
        let prefixes = [("/a/", 30), ("/a/b/", 30), ("/a/b/c", 10), ("/a/b/d", 20)];
        let writes = Writes {
            period: Some(Interval { earliest: 0, latest: 10_000 }),
            total: count(30),
            unfiltered: count(100),
            prefixes: prefixes.map(|(name, writes)| (name.to_owned(), count(writes))).into(),
            ..Writes::default()
        };
        let expected = [
            "30 writes with 28 kB in 10 s from 1970-01-01T00:00:00Z on: 3.0 writes and 2850 B a second",
            "the database uses 4 MB of its quota of 10 MB; all writes fill it in about 10 min, unless old revisions are compacted",
            "",
            "WRITES/S  BYTES/S  PREFIX",
            "3.0       2850 B   /a/b/",
            "2.0       1900 B   /a/b/d",
        ];
        assert_eq!(
            WriteRates::new(&writes, Some(Fullness { in_use: 4_000_000, quota: 10_000_000, refuses_writes: false }), 2)
                .lines(),
            expected
        );
    }
}
