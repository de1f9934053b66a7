//! Adds up the writes: those of Kubernetes by resource, namespace and field manager, all others by their prefixes.

use super::collector::{ChangeCollector, TimedRevision};
use crate::selector::Selector;
use etcd_database::StoredKeyValue;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::kubernetes::{is_encrypted, last_manager};
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Interval, Query};
use etcd_facts::key_names::shown;
use etcd_facts::writes::{WriteCount, WriteCounts, Writes};
use itertools::Itertools;

/// How many prefixes of a key count, after the one that was selected. A short key is its own last one.
const DEPTH: usize = 4;
/// With more groups of a kind, the smaller half is forgotten.
const MAX_GROUPS: usize = 50_000;

/// Adds up the writes to the keys of a query.
pub struct WriteCollector<'a> {
    query: &'a Query,
    selector: Selector<'a>,
    writes: Writes,
}

impl<'a> WriteCollector<'a> {
    /// Fails for a query with an invalid namespace.
    pub fn new(query: &'a Query) -> Result<Self, Failure> {
        Ok(Self { query, selector: Selector::new(&query.selection)?, writes: Writes::default() })
    }

    fn add(&mut self, time: Interval, key: &[u8], value: Option<&[u8]>) {
        if !self.query.overlaps(time) {
            return;
        }
        let Self { query, selector, writes } = self;
        // The first revision after a pause has the whole pause as its interval.
        writes.period.get_or_insert(Interval { earliest: time.latest, latest: 0 }).latest = time.latest;
        let count = WriteCount { bytes: (key.len() + value.map_or(0, <[u8]>::len)) as u64, writes: 1 };
        writes.unfiltered += count;
        if !selector.has(key) {
            return;
        }

        writes.total += count;
        let Some(object) = crate::control_state::USUAL_ROOTS.parse(key).or_else(|| {
            selector.parse(key).filter(|_| query.selection.namespace.is_some() || value.is_some_and(is_of_kubernetes))
        }) else {
            let start = query.selection.prefix.len().max(1);
            let slashes = (start..key.len().saturating_sub(1)).filter(|end| key[*end] == b'/');
            let ends = slashes.chain(key.len().checked_sub(1)).take(DEPTH);
            return ends.for_each(|end| add(&mut writes.prefixes, &key[..=end], count));
        };

        add(&mut writes.resources, object.resource().as_bytes(), count);
        if let Some(namespace) = object.namespace {
            add(&mut writes.namespaces, namespace.as_bytes(), count);
        }
        if let Some(value) = value.map(|value| decrypted(&query.encryption, key, value)) {
            let unknown = if is_encrypted(&value) { "(encrypted)" } else { "(none)" };
            add(&mut writes.managers, last_manager(&value).as_deref().unwrap_or(unknown).as_bytes(), count);
        }
    }
}

impl ChangeCollector for WriteCollector<'_> {
    fn put(&mut self, revision: TimedRevision, put: &StoredKeyValue<'_>) {
        self.add(revision.time, put.key, Some(put.value));
    }

    fn delete(&mut self, revision: TimedRevision, key: &[u8]) {
        self.add(revision.time, key, None);
    }

    fn finish(self) -> Changes {
        Changes { writes: self.writes, ..Changes::default() }
    }
}

fn is_of_kubernetes(value: &[u8]) -> bool {
    value.starts_with(b"k8s")
}

fn add(groups: &mut WriteCounts, name: &[u8], count: WriteCount) {
    *groups.entry(shown(name)).or_default() += count;
    if groups.len() > MAX_GROUPS {
        let median = groups.values().copied().sorted_unstable().nth(MAX_GROUPS / 2);
        groups.retain(|_, count| Some(*count) > median);
    }
}
