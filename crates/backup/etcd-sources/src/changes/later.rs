//! The keys of a selection that were deleted after the changes that an undo is about.

use super::collector::{ChangeCollector, TimedRevision};
use crate::selector::{Selector, digest};
use etcd_database::StoredKeyValue;
use etcd_facts::changes::{Changes, LaterDeletions};

/// They pass through Ansible. The result ends before the revision with more.
const MOST: usize = 20_000;

pub(super) struct Later<'a> {
    selector: Selector<'a>,
    found: LaterDeletions,
}

impl<'a> Later<'a> {
    pub(super) fn new(selector: Selector<'a>, after: i64) -> Self {
        Self { selector, found: LaterDeletions { after, last: after, ..LaterDeletions::default() } }
    }
}

impl ChangeCollector for Later<'_> {
    fn put(&mut self, _: TimedRevision, _: &StoredKeyValue<'_>) {}

    fn delete(&mut self, _: TimedRevision, key: &[u8]) {
        if self.found.digests.len() < MOST && self.selector.has(key) {
            self.found.digests.insert(digest(key));
        }
    }

    fn commit(&mut self, revision: TimedRevision) {
        if self.found.digests.len() < MOST {
            self.found.last = self.found.last.max(revision.number);
        }
    }

    fn finish(self) -> Changes {
        Changes { later: Some(self.found), ..Changes::default() }
    }
}
