//! The history of a few keys, read key by key. A snapshot would take as long as the database is large. So would a watch of the past, for
//! which a member reads all of its revisions, while writes wait.

use crate::scope::KeyScope;
use etcd_cluster::keyspace::LiveKeyspace;
use etcd_database::{Stored, StoredKeyValue};
use etcd_errors::Failure;

/// After so many steps of one or two requests, a snapshot is faster.
const MAX_STEPS: usize = 300;
/// In how many revisions one request looks for a key.
const REVISIONS_AT_ONCE: i64 = 100;

/// All versions that a cluster has of some keys.
pub(crate) struct KeyVersions {
    /// The revision up to which it is compacted.
    pub(crate) compacted: i64,
    /// Its last revision.
    pub(crate) last: i64,
    /// A revision, its key, and `None` for a delete; oldest first.
    changes: Vec<(i64, Vec<u8>, Option<Stored>)>,
}

impl KeyVersions {
    /// Reads those of the keys that the scope names. `None` if that takes too many requests.
    pub(crate) async fn read(live: &LiveKeyspace, scope: &KeyScope<'_>) -> Result<Option<Self>, Failure> {
        let last = live.revision(scope.first_key()).await?;
        let compacted = live.client().compacted_revision().await?.min(last);
        let mut versions = Self { compacted, last, changes: Vec::new() };

        let mut steps = 0..MAX_STEPS;
        for key in &scope.selector.keys {
            let mut revision = last;
            while revision >= compacted.max(1) {
                if steps.next().is_none() {
                    return Ok(None);
                }
                revision = versions.step_back(live, key, revision).await?;
            }
        }
        versions.changes.sort_by(|one, other| (one.0, &one.1).cmp(&(other.0, &other.1)));
        versions.changes.dedup();
        Ok(Some(versions))
    }

    /// Adds the last change of a key up to a revision, if that is near or a put. Returns the latest revision that is still unknown.
    async fn step_back(&mut self, live: &LiveKeyspace, key: &[u8], revision: i64) -> Result<i64, Failure> {
        if let Some(stored) = live.read_one(key, revision).await?.0.remove(key) {
            let changed = stored.mod_revision;
            self.changes.push((changed, key.to_vec(), Some(stored)));
            return Ok(changed - 1);
        }

        // Nothing tells when a missing key was deleted.
        let first = (revision - REVISIONS_AT_ONCE).max(self.compacted).max(1);
        match live.last_revision_with(key, first..revision).await? {
            Some(present) => {
                self.changes.push((present + 1, key.to_vec(), None));
                Ok(present)
            }
            // The first one is read again, because it may be that of the delete.
            None if first < revision => Ok(first),
            None => Ok(revision - 1),
        }
    }

    /// Passes on each change, like [`etcd_database::walk_changes`].
    pub(crate) fn walk(&self, visit: &mut crate::changes::ChangeVisitor<'_>) {
        for (revision, key, stored) in &self.changes {
            let put =
                stored.as_ref().map(|Stored { value, create_revision, mod_revision, has_lease }| StoredKeyValue {
                    key,
                    // Only a creation is told from later versions.
                    version: if create_revision == mod_revision { 1 } else { 2 },
                    create_revision: *create_revision,
                    mod_revision: *mod_revision,
                    value,
                    lease: (*has_lease).into(),
                });
            visit(*revision, key, put.as_ref());
        }
    }
}
