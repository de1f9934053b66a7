//! What makes rows of revisions.

use etcd_database::KeyValue;
use etcd_facts::changes::{Changes, Interval};

/// The collection's own keys.
pub(super) const OWN: &[u8] = etcd_cluster::claim::PREFIX.as_bytes();

#[derive(Clone, Copy, Default)]
pub(super) struct Revision {
    pub(super) number: i64,
    pub(super) time: Interval,
}

/// Makes rows of consecutive revisions.
pub(super) trait Collector {
    fn begin(&mut self, _revision: Revision) {}
    fn put(&mut self, revision: Revision, put: &KeyValue<'_>);
    fn delete(&mut self, revision: Revision, key: &[u8]);
    fn commit(&mut self, _revision: Revision) {}
    fn finish(self) -> Changes;
}
