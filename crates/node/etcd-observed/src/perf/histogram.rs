//! Histograms in Prometheus' text format, and their quantiles.

use etcd_facts::perf::Latency;
use etcd_os::exposition::samples;
use std::collections::BTreeMap;

/// How many values were not above each bound, which is in microseconds. The last bucket has all values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Histogram(BTreeMap<u64, u64>);

impl Histogram {
    /// The number of values.
    pub(crate) fn count(&self) -> u64 {
        self.0.values().last().copied().unwrap_or(0)
    }

    /// The values since an earlier state. None if a counter is lower than it was, so that it started again.
    pub(crate) fn since(&self, earlier: &Self) -> Option<Self> {
        let mut since = self.clone();
        for (bound, count) in &mut since.0 {
            *count = count.checked_sub(earlier.0.get(bound).copied().unwrap_or(0))?;
        }
        Some(since)
    }

    /// None without any values.
    pub(crate) fn latency(&self) -> Option<Latency> {
        Some(Latency { count: self.count(), p50: self.percentile(50)?, p99: self.percentile(99)? })
    }

    /// A quantile, like Prometheus' `histogram_quantile`: values are taken to be spread evenly within their bucket, and those above the
    /// highest bound to be equal to it.
    fn percentile(&self, percent: u64) -> Option<u64> {
        let rank = u128::from(self.count()) * u128::from(percent);
        let (mut start, mut below) = (0, 0);
        for (&end, &count) in &self.0 {
            if count > below && u128::from(count) * 100 >= rank {
                if end == u64::MAX {
                    return Some(start);
                }
                let part = rank.saturating_sub(u128::from(below) * 100);
                let share = u128::from(end - start) * part / (u128::from(count - below) * 100);
                return Some(start + u64::try_from(share).unwrap_or(u64::MAX));
            }
            (start, below) = (end, count);
        }
        None
    }
}

/// The histograms of a metric, each with the value of this label. Those with the same value are added up; without a label, all are.
pub(crate) fn read(metrics: &str, name: &str, label: &str) -> Vec<(String, Histogram)> {
    let mut found: Vec<(String, Histogram)> = Vec::new();
    for bucket in samples(metrics, &format!("{name}_bucket")) {
        let Some(bound) = bucket.label("le").and_then(|bound| bound.parse::<f64>().ok()) else { continue };
        let of = bucket.label(label).unwrap_or_default();
        let at = found.iter().position(|(known, _)| known == of).unwrap_or_else(|| {
            found.push((of.to_owned(), Histogram::default()));
            found.len() - 1
        });
        *found[at].1.0.entry(whole(bound * 1e6)).or_default() += whole(bucket.value);
    }
    found
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a conversion that saturates")]
fn whole(number: f64) -> u64 {
    number.round() as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    fn of(buckets: &[(u64, u64)]) -> Histogram {
        Histogram(buckets.iter().copied().collect())
    }

    #[test]
    fn metrics_are_read() {
        let metrics = "# TYPE trip_seconds histogram\n\
            trip_seconds_bucket{To=\"a\",le=\"0.0001\"} 3\n\
            trip_seconds_bucket{To=\"a\",le=\"+Inf\"} 1.234567e+06\n\
            trip_seconds_bucket{To=\"b\",le=\"0.0001\"} 4\n\
            trip_seconds_sum{To=\"a\"} 0.5\ntrip_seconds_count{To=\"a\"} 7\n";
        let found = read(metrics, "trip_seconds", "To");
        assert_eq!(found, [("a".into(), of(&[(100, 3), (u64::MAX, 1_234_567)])), ("b".into(), of(&[(100, 4)]))]);
        assert_eq!(read(metrics, "trip_seconds", ""), [(String::new(), of(&[(100, 7), (u64::MAX, 1_234_567)]))]);
    }

    // The expected values are those of Prometheus' histogram_quantile.
    #[test_case(&[(1000, 50), (2000, 100), (u64::MAX, 100)], Some((1000, 1980)); "within buckets")]
    #[test_case(&[(1000, 0), (2000, 10), (u64::MAX, 20)], Some((2000, 2000)); "above the highest bound")]
    #[test_case(&[(1000, 0), (u64::MAX, 0)], None; "no values")]
    fn percentiles_are_interpolated(buckets: &[(u64, u64)], wanted: Option<(u64, u64)>) {
        assert_eq!(of(buckets).latency().map(|latency| (latency.p50, latency.p99)), wanted);
    }

    proptest! {
        #[test]
        fn what_came_later_is_the_difference(counts in prop::collection::vec((0..1000_u64, 0..1000_u64), 1..9)) {
            let sum = |of: fn(&(u64, u64)) -> u64| {
                let mut all = 0;
                let buckets = counts.iter().zip(1_u64..).map(|(count, bound)| { all += of(count); (bound, all) });
                Histogram(buckets.collect())
            };
            let (earlier, later) = (sum(|(first, _)| *first), sum(|(_, second)| *second));
            let both = sum(|(first, second)| first + second);
            prop_assert_eq!(both.since(&earlier), Some(later.clone()));
            if later.count() > 0 {
                prop_assert_eq!(earlier.since(&both), None);
            }
        }
    }
}
