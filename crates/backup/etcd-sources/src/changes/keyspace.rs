//! What is remembered about keys, because the event of a delete has only the name.
//!
//! The tables hold hashes, and have limits. A key that they lack counts as old and ordinary, so its deletion is shown.

use super::collector::{OWN, TimedRevision};
use etcd_database::StoredKeyValue;
use etcd_database::kubernetes::{ObjectKey, ObjectMetadata, Root};
use etcd_facts::key_names::exact;
use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// The limit of each set; about 9 MB.
const SET: usize = 900_000;
/// The limit of each map; at most 5 MB.
const MAP: usize = 100_000;
/// How many API servers with different prefixes are recognized.
const ROOTS: usize = 256;
/// A directory is busy once keys were created after deletions this often, and it has lost this many.
const BUSY_CYCLES: u8 = 3;
const BUSY_KEYS: u8 = 100;
/// How many levels of directories can be busy.
const DEPTH: usize = 4;

#[derive(Default)]
pub(super) struct Keyspace {
    roots: Vec<Root>,
    leased: HashSet<u64>,
    owned: HashSet<u64>,
    created: HashMap<u64, i64>,
    marked: HashMap<u64, TimedRevision>,
    directories: HashMap<u64, Turnover>,
}

#[derive(Default)]
struct Turnover {
    was_last_deleted: bool,
    cycles: u8,
    deleted: u8,
    is_busy: bool,
}

impl Turnover {
    fn create(&mut self) {
        self.cycles = self.cycles.saturating_add(std::mem::take(&mut self.was_last_deleted).into());
        self.is_busy = self.cycles >= BUSY_CYCLES && self.deleted >= BUSY_KEYS;
    }

    fn delete(&mut self) {
        self.was_last_deleted = true;
        self.deleted = self.deleted.saturating_add(1);
    }
}

/// What a key was before its deletion.
#[derive(Clone, Copy)]
pub(super) struct Former {
    /// Whether `-t etcd_keys` would not put it back: it had a lease, or is our own.
    pub(super) is_ephemeral: bool,
    /// Whether a controller of Kubernetes deletes and recreates it.
    pub(super) is_owned: bool,
    /// The revision of its creation, or 0.
    pub(super) created: i64,
    /// Where Kubernetes began to delete it.
    pub(super) marked: Option<TimedRevision>,
}

impl Keyspace {
    /// The object of Kubernetes that has this key.
    pub(super) fn object<'a>(&self, key: &'a [u8]) -> Option<(&Root, ObjectKey<'a>)> {
        self.roots.iter().find_map(|root| Some((root, root.parse(key)?)))
    }

    pub(super) fn is_terminating(&self, key: &[u8]) -> bool {
        self.marked.contains_key(&hash(key))
    }

    /// Notes the root of an API server, if this key shows one.
    pub(super) fn find_root(&mut self, key: &[u8]) {
        let usual = ["/registry/", "/kubernetes.io/"]
            .into_iter()
            .find(|root| key.strip_prefix(root.as_bytes()).is_some_and(|path| path.starts_with(b"namespaces/")));
        let root = usual.map(Root::new).or_else(|| Root::find(std::iter::once(key)).into_iter().next());
        if let Some(root) = root.filter(|_| self.roots.len() < ROOTS && self.object(key).is_none())
            && exact(root.as_str().as_bytes()) == root.as_str()
            && !self.roots.contains(&root)
        {
            self.roots.extend(root.companion());
            self.roots.push(root);
        }
    }

    pub(super) fn put(&mut self, revision: TimedRevision, put: &StoredKeyValue<'_>) {
        let id = hash(put.key);
        self.find_root(put.key);
        let metadata = self.object(put.key).and_then(|_| ObjectMetadata::read(put.value)).unwrap_or_default();
        set(&mut self.leased, id, put.lease != 0);
        set(&mut self.owned, id, !metadata.owners.is_empty());
        if metadata.terminating {
            with_room(&mut self.marked).entry(id).or_insert(revision);
        } else {
            self.marked.remove(&id);
        }
        if put.version == 1 && put.lease == 0 {
            with_room(&mut self.created).insert(id, revision.number);
            for directory in directories(put.key) {
                if let Some(turnover) = self.directories.get_mut(&hash(directory)) {
                    turnover.create();
                }
            }
        }
    }

    pub(super) fn delete(&mut self, key: &[u8]) -> Former {
        let id = hash(key);
        let is_ephemeral = self.leased.remove(&id) || key.starts_with(OWN);
        for directory in directories(key).filter(|_| !is_ephemeral) {
            with_room(&mut self.directories).entry(hash(directory)).or_default().delete();
        }
        Former {
            is_ephemeral,
            is_owned: self.owned.remove(&id),
            created: self.created.remove(&id).unwrap_or_default(),
            marked: self.marked.remove(&id),
        }
    }

    /// The deepest directory of a prefix in which keys come and go, or else its [`top`]. That separates a queue from
    /// a mistake next to it.
    pub(super) fn group<'a>(&self, prefix: &'a [u8]) -> &'a [u8] {
        let busy = directories(prefix)
            .filter(|directory| self.directories.get(&hash(directory)).is_some_and(|one| one.is_busy));
        busy.last().unwrap_or_else(|| top(prefix))
    }
}

/// The first directory of a key, or else its first byte.
fn top(key: &[u8]) -> &[u8] {
    directories(key).next().unwrap_or(&key[..key.len().min(1)])
}

fn directories(key: &[u8]) -> impl Iterator<Item = &[u8]> {
    (1..key.len()).filter(|end| matches!(key[*end], b'/' | b':')).map(|end| &key[..=end]).take(DEPTH)
}

fn hash(key: &[u8]) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(key)
}

fn set(members: &mut HashSet<u64>, id: u64, is_member: bool) {
    if !is_member {
        members.remove(&id);
    } else if members.len() < SET {
        members.insert(id);
    }
}

/// Empties a full map: the recent entries matter most.
fn with_room<T>(map: &mut HashMap<u64, T>) -> &mut HashMap<u64, T> {
    if map.len() >= MAP {
        map.clear();
    }
    map
}
