//! What has happened to keys, according to a recording. Times are milliseconds since 1970.

use crate::KeySelection;
use crate::encryption::EncryptionKey;
use crate::key_names::{bytes_of, exact, unescaped};
use crate::writes::Writes;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The longest pause within one deletion, in milliseconds.
pub const PAUSE: i64 = 10_000;
/// Further deletions of a group rank below all others, so that a queue does not fill the table.
const PER_GROUP: usize = 4;
/// The same for those with the same prefix or namespace.
const PER_SCOPE: usize = 2;

/// What to look for. Without a selection: the largest deletions. With its `until_revision`: the keys that were deleted after that.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Query {
    /// The keys.
    #[serde(flatten)]
    pub selection: KeySelection,
    /// The start of the period.
    pub since: Option<i64>,
    /// Its end.
    pub until: Option<i64>,
    /// The revision before the period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<i64>,
    /// Its last revision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<i64>,
    /// The number of rows.
    pub limit: usize,
    /// Whether rows have values.
    pub show_values: bool,
    /// What decrypts those values. It never leaves this process.
    #[serde(skip)]
    pub encryption: Vec<EncryptionKey>,
    /// Whether it asks for the sums of the writes, instead of rows.
    #[serde(skip)]
    pub counts_writes: bool,
}

/// The result of a [`Query`].
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Changes {
    /// The newest changes of the keys, oldest first.
    pub events: Vec<Event>,
    /// The largest deletions, largest first.
    pub deletions: Vec<Deletion>,
    /// The number of rows beyond the limit.
    pub left_out: u64,
    /// The number of changes that have no row because they are routine.
    pub routine: u64,
    /// The deletions after `until_revision`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub later: Option<LaterDeletions>,
    /// The first and the last revision of each gap between those that were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<[i64; 2]>,
    /// The sums of the writes, on request.
    #[serde(skip)]
    pub writes: Writes,
}

/// All keys of a selection that some revisions have deleted.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct LaterDeletions {
    /// The revision before them.
    pub after: i64,
    /// The last of them.
    pub last: i64,
    /// A digest of each key, because keys may be binary or long.
    pub digests: BTreeSet<u64>,
}

/// Two times between which something has happened.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Interval {
    /// Not before this; 0 if that is not known.
    pub earliest: i64,
    /// Not after this; 0 if the source has no times.
    pub latest: i64,
}

/// A put or a delete. Key and value are escaped, and shortened if they are long.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Event {
    /// When it happened.
    pub time: Interval,
    /// Its revision.
    pub revision: i64,
    /// The key.
    pub key: String,
    /// The bytes of the value; `None` for a delete.
    pub size: Option<usize>,
    /// The value of a put, on request.
    pub value: Option<String>,
    /// Instead of that, an object of Kubernetes: its YAML, or how that differs from the previous row of its key.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub object: Vec<String>,
    /// What to put back. `None` if the key is new, or has a lease.
    pub scope: Option<Scope>,
    /// What its undo reads.
    #[serde(default)]
    pub basis: Basis,
}

/// Related keys that were deleted in one revision, or in quick succession.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Deletion {
    /// When it began.
    pub time: Interval,
    /// When its last key was deleted.
    pub ended: i64,
    /// The last revision before it, which has all its keys.
    pub before: i64,
    /// Its last revision.
    pub last: i64,
    /// The revision that has created the newest of its keys; 0 if that is long ago.
    pub created: i64,
    /// What its undo reads.
    #[serde(default)]
    pub basis: Basis,
    /// The number of its keys.
    pub count: u64,
    /// What to put back.
    pub scope: Scope,
    /// The directory or namespace by which its keys are related, escaped.
    pub group: String,
    /// Whether it may go on after the revisions that were read.
    pub is_open: bool,
}

/// What ties the revisions of an undo to its change. After a restore, other changes can have the same revisions.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Basis {
    /// Only the numbers, because the change spans two timelines.
    #[default]
    Revisions,
    /// The timeline of a recording that has them.
    Timeline(String),
    /// The fingerprint of the keys before and after the change.
    Fingerprint(String),
    /// A segment is lost, so the state before the change cannot be rebuilt.
    Lost,
}

/// The keys of a deletion. Keys and prefixes are written by [`exact`].
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Scope {
    /// The only one.
    Key(String),
    /// Their common prefix. It may be empty.
    Prefix(String),
    /// Objects of several resources in a namespace.
    Objects(Namespace),
    /// A namespace with its objects.
    Namespace(Namespace),
}

/// A namespace of Kubernetes.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct Namespace {
    /// The `--etcd-prefix` of its API server, with a slash at both ends.
    pub root: String,
    /// Its name.
    pub name: String,
}

impl Scope {
    /// The keys with this common prefix. Half a character at its end is left out.
    #[must_use]
    pub fn of_prefix(prefix: &[u8]) -> Self {
        let half = str::from_utf8(prefix).err().filter(|error| error.error_len().is_none());
        Self::Prefix(exact(&prefix[..half.map_or(prefix.len(), |error| error.valid_up_to())]))
    }

    /// Selects the keys of a row that ends with this revision.
    #[must_use]
    pub fn selection(&self, last: i64) -> KeySelection {
        let keys = match self {
            Self::Key(key) => KeySelection { keys: vec![key.clone()], ..KeySelection::default() },
            Self::Prefix(prefix) => KeySelection { prefix: prefix.clone(), ..KeySelection::default() },
            Self::Objects(namespace) | Self::Namespace(namespace) => namespace.selection(),
        };
        KeySelection { until_revision: Some(last), ..keys }
    }
}

impl Namespace {
    fn selection(&self) -> KeySelection {
        let prefix = if self.root == "/registry/" { String::new() } else { self.root.clone() };
        KeySelection { prefix, namespace: Some(self.name.clone()), ..KeySelection::default() }
    }
}

impl Query {
    /// How many rows there are by default.
    #[must_use]
    pub fn usual_limit(selection: &KeySelection) -> usize {
        if selection.is_unset() { 10 } else { 50 }
    }

    /// Whether it asks for the largest deletions.
    #[must_use]
    pub fn is_for_deletions(&self) -> bool {
        self.selection.is_unset() && !self.counts_writes
    }

    /// Those of the revisions after one and up to another that are in the period.
    #[must_use]
    pub fn within(&self, after: i64, last: i64) -> (i64, i64) {
        (self.after.map_or(after, |own| own.max(after)), self.last.map_or(last, |own| own.min(last)))
    }

    /// Whether a part of the interval is in the period.
    #[must_use]
    pub fn overlaps(&self, time: Interval) -> bool {
        self.since.is_none_or(|since| since <= time.latest) && self.until.is_none_or(|until| time.earliest <= until)
    }
}

impl Changes {
    /// Combines the results for ranges of revisions that do not overlap, oldest first.
    #[must_use]
    pub fn merge(parts: impl IntoIterator<Item = Self>, limit: usize) -> Self {
        let mut all = Self::default();
        for mut part in parts {
            all.writes.add(std::mem::take(&mut part.writes));
            part.deletions.sort_by_key(|deletion| deletion.before);
            for earlier in all.deletions.iter_mut().filter(|earlier| earlier.is_open) {
                if let Some(index) = part.deletions.iter().position(|later| earlier.is_continued_by(later)) {
                    earlier.extend(part.deletions.remove(index));
                }
            }
            all.events.extend(part.events);
            all.deletions.extend(part.deletions);
            all.left_out += part.left_out;
            all.routine += part.routine;
            all.gaps.extend(part.gaps);
        }
        all.truncate(limit);
        all
    }

    /// Keeps the newest events and the largest deletions, and counts the others.
    pub fn truncate(&mut self, limit: usize) {
        let older = self.events.len().saturating_sub(limit);
        self.left_out += (older + self.deletions.len().saturating_sub(limit)) as u64;
        self.events.drain(..older);
        self.deletions.sort_by_key(Deletion::rank);
        let (mut scopes, mut groups) = (BTreeMap::new(), BTreeMap::new());
        let (first, further): (Vec<_>, Vec<_>) = self.deletions.drain(..).partition(|deletion| {
            count(&mut scopes, &deletion.scope) <= PER_SCOPE && count(&mut groups, &deletion.group) <= PER_GROUP
        });
        self.deletions = first.into_iter().chain(further).take(limit).collect();
        self.deletions.sort_by_key(Deletion::rank);
    }
}

/// Counts one more, and returns how many there are.
fn count<T: Clone + Ord>(counts: &mut BTreeMap<T, usize>, item: &T) -> usize {
    *counts.entry(item.clone()).and_modify(|count| *count += 1).or_insert(1)
}

impl Deletion {
    fn rank(&self) -> Reverse<(u64, i64, i64)> {
        Reverse((self.count, self.ended, self.last))
    }

    fn is_continued_by(&self, later: &Self) -> bool {
        let is_same = match (&self.scope, &later.scope) {
            // One that was marked later may be another namespace with that name.
            (Scope::Namespace(_) | Scope::Objects(_), Scope::Namespace(_)) => later.before < self.last,
            (Scope::Objects(_), Scope::Objects(_)) => later.time.latest - self.ended <= PAUSE,
            (Scope::Key(one) | Scope::Prefix(one), Scope::Key(other) | Scope::Prefix(other)) => {
                let group = unescaped(&self.group).unwrap_or_default();
                later.time.latest - self.ended <= PAUSE
                    && [one, other].iter().all(|name| bytes_of(name).starts_with(&group))
            }
            _ => false,
        };
        let is_undone_with_it = later.created <= self.before || matches!(later.scope, Scope::Namespace(_));
        let is_readable = later.basis != Basis::Lost;
        is_same && is_undone_with_it && is_readable && self.group == later.group && self.last < later.last
    }

    fn extend(&mut self, later: Self) {
        if let (Scope::Key(prefix) | Scope::Prefix(prefix), Scope::Key(other) | Scope::Prefix(other)) =
            (&self.scope, &later.scope)
        {
            let same = bytes_of(prefix).into_iter().zip(bytes_of(other)).take_while(|(one, other)| one == other);
            self.scope = Scope::of_prefix(&Vec::from_iter(same.map(|(byte, _)| byte)));
        } else {
            self.scope = later.scope;
        }
        self.before = self.before.min(later.before);
        if self.basis != later.basis && self.basis != Basis::Lost {
            self.basis = Basis::Revisions;
        }
        self.count += later.count;
        (self.ended, self.last, self.is_open) = (later.ended, later.last, later.is_open);
    }
}
