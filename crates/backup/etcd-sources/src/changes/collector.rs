//! What makes rows of revisions.

use etcd_database::StoredKeyValue;
use etcd_facts::changes::{Changes, Interval};

/// The collection's own keys.
pub(super) const OWN: &[u8] = etcd_cluster::claim::PREFIX.as_bytes();

/// A revision, and when it was written.
#[derive(Clone, Copy, Default)]
pub struct TimedRevision {
    /// Its number.
    pub number: i64,
    /// The period in which it was written.
    pub time: Interval,
}

/// Makes rows of consecutive revisions.
pub trait ChangeCollector {
    /// A revision begins.
    fn begin(&mut self, _revision: TimedRevision) {}
    /// The revision puts a key.
    fn put(&mut self, revision: TimedRevision, put: &StoredKeyValue<'_>);
    /// The revision deletes a key.
    fn delete(&mut self, revision: TimedRevision, key: &[u8]);
    /// The revision ends.
    fn commit(&mut self, _revision: TimedRevision) {}
    /// The rows of all revisions.
    fn finish(self) -> Changes;
}
