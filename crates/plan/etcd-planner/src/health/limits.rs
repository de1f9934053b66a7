//! From which values a cluster needs attention.

/// The share of the quota, in percent, from which the database needs attention.
pub(crate) const QUOTA_WARNING_PERCENT: i64 = 80;

/// The share of a database that is unused, in percent, from which defragmentation helps.
pub(crate) const DEFRAG_MIN_UNUSED_PERCENT: i64 = 10;

/// Below how many days of validity a certificate needs attention, whenever the inventory renews it.
pub(crate) const CERTIFICATE_WARNING_DAYS: i64 = 7;

pub(super) const SECONDS_PER_DAY: i64 = 86_400;

/// From how much unused space a database that has room needs a defragmentation.
#[derive(Clone, Copy)]
pub(crate) struct DefragLimits {
    pub(crate) percent: i64,
    pub(crate) bytes: i64,
}

impl DefragLimits {
    pub(crate) const DEFAULT: Self = Self { percent: 50, bytes: 100_000_000 };

    pub(super) fn are_exceeded(self, size: i64, used: i64, quota: Option<i64>) -> bool {
        let unused = size - used;
        let is_wasteful = percent(unused, size) >= self.percent && unused >= self.bytes;
        let is_full = quota.is_some_and(|quota| quota > 0 && percent(size, quota) >= QUOTA_WARNING_PERCENT);
        is_wasteful || is_full && percent(unused, size) >= DEFRAG_MIN_UNUSED_PERCENT
    }
}

fn percent(part: i64, whole: i64) -> i64 {
    part.saturating_mul(100) / whole.max(1)
}
