//! The expected state of a cluster that is restored from a database: the number of keys, their hash, users and roles.
//!
//! The hash equals that of etcd's `HashKV` at the newest revision (`server/storage/mvcc/hash.go`): CRC-32C over the
//! name of the bucket, then over name and value of each record. Up to the revision of the last compaction, only the
//! newest record of each key counts, and no deletions; if no key is left, all records count. From 3.4.34 and 3.5.16 on,
//! deletions at the compacted revision never count. Earlier versions delete them, so the hash is the same.

use crate::bolt::{Bolt, open};
use crate::contents::{Compaction, DatabaseContents, Record, entries, key_hash, records};
use crate::crc::Crc;
use crate::damage::Damage;
use fixedbitset::FixedBitSet;
use prost::Message;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;

/// The number of keys to process in one pass over the database. More keys need more passes instead of more memory.
const AT_ONCE: u64 = 1 << 18;

/// The expected state of a restored cluster.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Fingerprint {
    /// The revision that it starts with.
    pub revision: i64,
    /// The number of keys at that revision.
    pub total_keys: u64,
    /// `HashKV` at that revision. `None` during a compaction that leaves no keys, or is at this revision, because the
    /// result changes until it is finished.
    pub hash: Option<u32>,
    /// Users, roles, and whether authentication is enabled.
    pub access: Access,
}

/// The authentication settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Access {
    /// Whether authentication is enabled.
    pub enabled: bool,
    /// The sorted roles of each user.
    pub users: BTreeMap<String, Vec<String>>,
    /// The permissions of each role, sorted by key.
    pub roles: BTreeMap<String, Vec<Permission>>,
}

/// The stored format of a user, `authpb.User`.
#[derive(Clone, PartialEq, prost::Message)]
struct User {
    #[prost(string, repeated, tag = "3")]
    roles: Vec<String>,
}

/// The stored format of a permission, `authpb.Permission`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Permission {
    /// The type: read, write or both.
    #[prost(enumeration = "PermissionType", tag = "1")]
    pub kind: i32,
    /// The first key of the range.
    #[prost(bytes = "vec", tag = "2")]
    pub key: Vec<u8>,
    /// The end of the range, exclusive. Empty for a single key, and a zero byte for all keys from `key` on.
    #[prost(bytes = "vec", tag = "3")]
    pub range_end: Vec<u8>,
}

/// What a permission allows, `authpb.Permission.Type`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
pub enum PermissionType {
    /// Only reading.
    Read = 0,
    /// Only writing.
    Write = 1,
    /// Reading and writing.
    Readwrite = 2,
}

/// The stored format of a role, `authpb.Role`.
#[derive(Clone, PartialEq, prost::Message)]
struct Role {
    #[prost(message, repeated, tag = "2")]
    permissions: Vec<Permission>,
}

impl Fingerprint {
    /// Reads the database at the start of the file, which is a snapshot or a member's database.
    ///
    /// # Errors
    ///
    /// Fails if it is not a valid etcd database.
    pub fn read(file: &File) -> Result<Self, Damage> {
        Self::read_by(file, AT_ONCE)
    }

    /// Like [`Self::read`], with at most `at_once` keys in one pass.
    ///
    /// # Errors
    ///
    /// When the database is damaged or cannot be read.
    pub fn read_by(file: &File, at_once: u64) -> Result<Self, Damage> {
        let bolt = open(file)?;
        let contents = DatabaseContents::read(&bolt, true)?;
        let hash = hash(&bolt, &contents, at_once)?.map(|reported| reported.hash);
        let DatabaseContents { revision, total_keys, .. } = contents;
        Ok(Self { revision, total_keys, hash, access: Access::read(&bolt, contents.auth)? })
    }
}

impl ReportedHash {
    /// What the member would have reported when it sent this snapshot. None like [`Fingerprint::hash`].
    ///
    /// # Errors
    ///
    /// When the database is damaged or cannot be read.
    pub fn of_snapshot(file: &File) -> Result<Option<Self>, Damage> {
        let bolt = open(file)?;
        hash(&bolt, &DatabaseContents::read(&bolt, true)?, AT_ONCE)
    }
}

impl Access {
    fn read(bolt: &Bolt<'_>, enabled: bool) -> Result<Self, Damage> {
        let mut found = Self { enabled, ..Self::default() };
        for (name, user) in messages::<User>(bolt, b"authUsers")? {
            found.add_user(&name, user.roles);
        }
        for (name, role) in messages::<Role>(bolt, b"authRoles")? {
            found.add_role(&name, role.permissions);
        }
        Ok(found)
    }

    /// Adds a user with its roles.
    pub fn add_user(&mut self, name: &str, mut roles: Vec<String>) {
        roles.sort_unstable();
        self.users.insert(name.to_owned(), roles);
    }

    /// Adds a role with its permissions. Those of the role `root` are ignored, because it may do everything.
    pub fn add_role(&mut self, name: &str, mut permissions: Vec<Permission>) {
        permissions.retain(|_| name != "root");
        permissions.sort_unstable_by(|a, b| (&a.key, &a.range_end).cmp(&(&b.key, &b.range_end)));
        self.roles.insert(name.to_owned(), permissions);
    }
}

/// The entries of a bucket that has a message for each name.
fn messages<T: Message + Default>(bolt: &Bolt<'_>, bucket: &[u8]) -> Result<Vec<(String, T)>, Damage> {
    let decoded = entries(bolt, bucket, |name, value| {
        let name = String::from_utf8_lossy(name).into_owned();
        let message = T::decode(value).map_err(|_| Damage::structure(format!("its data about {name} cannot be read")));
        Some(message.map(|message| (name, message)))
    });
    decoded?.into_iter().collect()
}

/// Computes `HashKV` at the newest revision.
fn hash(bolt: &Bolt<'_>, contents: &DatabaseContents, at_once: u64) -> Result<Option<ReportedHash>, Damage> {
    let Compaction { finished, scheduled } = Compaction::read(bolt)?;
    let (compacted, is_done) = (finished.max(scheduled), scheduled <= finished);
    // etcd then returns the hash from before the compaction.
    if !is_done && scheduled == contents.revision {
        return Ok(None);
    }
    let replaced = replaced(bolt, compacted, is_done, at_once)?;
    let (mut all, mut kept) = (Crc::default(), Crc::default());
    let (mut index, mut marked) = (0, false);
    records(bolt, &mut |record, name, value| {
        let is_old = record.revision <= compacted;
        if !(record.deletes && record.revision == compacted) {
            all.add(name, value);
        }
        if !is_old || !(record.deletes || replaced.contains(index)) {
            kept.add(name, value);
        }
        // After a restore with raised revisions, there is an empty record, which only the hash treats as a key.
        marked |= value.is_empty() && !record.deletes;
        index += usize::from(is_old);
        Ok(())
    })?;
    let hash = if contents.total_keys > 0 || marked { Some(kept.sum()) } else { is_done.then_some(all.sum()) };
    Ok(hash.map(|hash| ReportedHash {
        revision: contents.revision,
        compacted: if compacted > 0 { compacted } else { -1 },
        hash,
    }))
}

/// Finds the records up to the compacted revision that a later record of the same key replaces. Records are numbered in order.
fn replaced(bolt: &Bolt<'_>, compacted: i64, is_done: bool, at_once: u64) -> Result<FixedBitSet, Damage> {
    // After a finished compaction, each key has only one record up to its revision, so only later records can replace it.
    let may_follow = |record: Record| record.revision > compacted || !is_done;
    let (mut old, mut following) = (0, 0);
    records(bolt, &mut |record, _, _| {
        old += usize::from(record.revision <= compacted);
        following += u64::from(may_follow(record));
        Ok(())
    })?;
    let mut replaced = FixedBitSet::with_capacity(old);
    let parts = if old == 0 { 0 } else { following.div_ceil(at_once.max(1)) };
    for part in 0..parts {
        let number = |value: &[u8]| key_hash(value).map(|number| (number % parts == part).then_some(number));
        let (mut newest, mut index) = (HashMap::new(), 0);
        records(bolt, &mut |record, _, value| {
            if may_follow(record)
                && let Some(number) = number(value)?
            {
                newest.insert(number, index);
            }
            index += 1;
            Ok(())
        })?;
        index = 0;
        records(bolt, &mut |record, _, value| {
            if record.revision <= compacted
                && let Some(number) = number(value)?
                && newest.get(&number).is_some_and(|newest| *newest != index)
            {
                replaced.grow_and_insert(index);
            }
            index += 1;
            Ok(())
        })?;
    }
    Ok(replaced)
}

/// An answer to `HashKV`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportedHash {
    /// The hashed revision.
    pub revision: i64,
    /// The revision of the last compaction; not positive if there was none.
    pub compacted: i64,
    /// The hash.
    pub hash: u32,
}
