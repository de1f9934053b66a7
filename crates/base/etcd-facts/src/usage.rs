//! What fills a database, as `etcd_usage` reads it. All sizes are in bytes. That of a revision includes its key, its
//! value and etcd's fields.

use serde::{Deserialize, Serialize};

/// The contents of one database, without any value.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Breakdown {
    /// The file, or the endpoint of the member.
    pub source: String,
    /// The newest revision.
    pub revision: i64,
    /// The revision of the last compaction; 0 if there was none.
    pub compacted: i64,
    /// Whether the alarm `NOSPACE` is active.
    pub nospace: bool,
    /// The quota that the member reports; 0 if it has none. Unknown for a file.
    pub quota: Option<i64>,
    /// The sum of `live`, `history`, `overhead` and `free`.
    pub size: i64,
    /// The current revisions of the keys.
    pub live: i64,
    /// Older revisions, and deleted keys.
    pub history: i64,
    /// The rest of the pages in use: their unfilled parts, branches, leases, users and members.
    pub overhead: i64,
    /// Free pages.
    pub free: i64,
    /// An estimate of the size after a compaction and a defragmentation.
    pub compacted_size: i64,
    /// How many keys exist.
    pub total_keys: i64,
    /// The prefixes of keys that do not belong to Kubernetes. Each includes the longer ones.
    pub prefixes: Groups,
    /// The resources of Kubernetes.
    pub resources: Groups,
    /// The namespaces of Kubernetes.
    pub namespaces: Groups,
    /// The keys with the largest current revision.
    pub largest_keys: Vec<Key>,
    /// The keys with most stored revisions.
    pub most_revisions: Vec<Key>,
    /// The leases.
    pub leases: Leases,
}

/// The largest groups of one kind.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Groups {
    /// By their size, descending.
    pub largest: Vec<Group>,
    /// The size of the largest group that is not listed; 0 if all are.
    pub unlisted: i64,
}

impl Groups {
    /// Keeps this many of the largest.
    pub fn keep(&mut self, count: usize) {
        self.largest.sort_by(|a, b| b.size().cmp(&a.size()).then_with(|| a.name.cmp(&b.name)));
        self.unlisted = self.unlisted.max(self.largest.get(count).map_or(0, Group::size));
        self.largest.truncate(count);
    }
}

/// The keys of a prefix, a resource or a namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Group {
    /// Empty for the keys without a prefix.
    pub name: String,
    /// How many keys exist.
    pub total_keys: i64,
    /// Their current revisions.
    pub live: i64,
    /// Older revisions, and deleted keys.
    pub history: i64,
}

impl Group {
    /// All of its revisions.
    #[must_use]
    pub fn size(&self) -> i64 {
        self.live + self.history
    }
}

/// One key.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Key {
    /// The key, escaped if it is not printable.
    pub name: String,
    /// Its current revision; 0 if it is deleted.
    pub live: i64,
    /// Its other revisions.
    pub history: i64,
    /// How many revisions are stored, including deletions.
    pub revisions: u32,
    /// How often it was written since its creation, also before the last compaction.
    pub version: u64,
}

/// All leases.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Leases {
    /// How many there are.
    pub total: usize,
    /// How many have no key.
    pub without_keys: usize,
    /// How many keys have one.
    pub total_keys: i64,
    /// The current revisions of these keys.
    pub live: i64,
    /// Those with the most bytes.
    pub largest: Vec<Lease>,
}

/// One lease.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Lease {
    /// In hexadecimal, as etcdctl takes it.
    pub id: String,
    /// The granted seconds.
    pub ttl: i64,
    /// How many keys it has.
    pub total_keys: i64,
    /// Their current revisions.
    pub live: i64,
}
