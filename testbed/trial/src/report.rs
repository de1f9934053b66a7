//! The written, the acknowledged and the remaining keys.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The result of a writer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The number of keys to write.
    pub writes: usize,
    /// Keys that a member acknowledged in time.
    pub acknowledged: usize,
    /// Keys that no member acknowledged in time.
    pub failed: usize,
    /// Failed attempts for keys that were acknowledged later.
    pub retried: usize,
    /// The longest time without an acknowledgement, from the first one until the end.
    pub longest_gap_ms: u128,
    /// The start of that gap, in milliseconds since the first acknowledgement.
    pub longest_gap_at_ms: u128,
    /// Acknowledged keys that are missing, or have another value.
    pub lost: Vec<String>,
}

/// Records acknowledgements with their times.
#[derive(Clone, Debug, Default)]
pub struct Record {
    acknowledged: BTreeMap<String, String>,
    writes: usize,
    retried: usize,
    first: Option<Duration>,
    last: Duration,
    longest: (Duration, Duration),
}

impl Record {
    /// Records a key, after this many failed attempts.
    pub fn wrote(&mut self, retried: usize) {
        self.writes += 1;
        self.retried += retried;
    }

    /// Records an acknowledgement, at this time since the start.
    pub fn acknowledge(&mut self, key: String, value: String, at: Duration) {
        self.pause_until(at);
        self.acknowledged.insert(key, value);
    }

    fn pause_until(&mut self, at: Duration) {
        if self.first.is_some() {
            let gap = at.saturating_sub(self.last);
            if gap > self.longest.0 {
                self.longest = (gap, self.last);
            }
        } else {
            self.first = Some(at);
        }
        self.last = at;
    }

    /// Ends the record at this time, and compares it with the keys in the cluster.
    #[must_use]
    pub fn close(mut self, at: Duration, held: &BTreeMap<String, String>) -> Report {
        if self.first.is_some() {
            self.pause_until(at);
        }
        let lost = self.acknowledged.iter().filter(|(key, value)| held.get(*key) != Some(*value));
        Report {
            writes: self.writes,
            acknowledged: self.acknowledged.len(),
            failed: self.writes - self.acknowledged.len(),
            retried: self.retried,
            longest_gap_ms: self.longest.0.as_millis(),
            longest_gap_at_ms: self.longest.1.saturating_sub(self.first.unwrap_or_default()).as_millis(),
            lost: lost.map(|(key, _)| key.clone()).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(times: &[u64]) -> (Record, BTreeMap<String, String>) {
        let mut record = Record::default();
        let mut held = BTreeMap::new();
        for time in times {
            record.wrote(0);
            record.acknowledge(format!("k{time}"), "v".into(), Duration::from_millis(*time));
            held.insert(format!("k{time}"), "v".into());
        }
        (record, held)
    }

    #[test]
    fn the_longest_gap_counts_from_the_first_acknowledgement_to_the_end() {
        let (early, held) = record(&[500, 550, 900, 950]);
        let report = early.close(Duration::from_millis(1000), &held);
        assert_eq!((report.longest_gap_ms, report.longest_gap_at_ms), (350, 50));
        let (late, held) = record(&[500, 550]);
        assert_eq!(late.close(Duration::from_millis(1550), &held).longest_gap_ms, 1000);
    }

    #[test]
    fn missing_and_changed_keys_are_lost() {
        let (record, mut held) = record(&[1, 2, 3]);
        held.remove("k1");
        held.insert("k3".into(), "other".into());
        assert_eq!(record.close(Duration::from_millis(4), &held).lost, ["k1", "k3"]);
    }

    #[test]
    fn keys_without_an_acknowledgement_have_failed_and_are_not_lost() {
        let (mut record, held) = record(&[1]);
        record.wrote(2);
        let report = record.close(Duration::from_millis(2), &held);
        assert_eq!((report.writes, report.acknowledged, report.failed, report.retried), (2, 1, 1, 2));
        assert_eq!(report.lost, Vec::<String>::new());
    }
}
