//! Reads the facts about a snapshot from etcd's database.
//!
//! The bucket `key` contains a record for each change of a key. Its name is the revision: 8 bytes, `_`, 8 bytes for the
//! position in the transaction, and `t` for a deletion (tombstone). Its value is an `mvccpb.KeyValue`.

use crate::bolt::Bolt;
use crate::damage::Damage;
use crate::tree::{Bucket, Walk, visit_bucket};
use etcd_facts::parse_id;
use prost::Message;
use prost::encoding::decode_varint;
use serde_json::Value;
use std::collections::{BTreeSet, HashSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// The key in the bucket `meta` with the revision of the last finished compaction.
pub(crate) const FINISHED: &[u8] = b"finishedCompactRev";
/// The key in the bucket `meta` with the revision of the last scheduled compaction.
pub(crate) const SCHEDULED: &[u8] = b"scheduledCompactRev";

/// The contents of a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DatabaseContents {
    /// The revision that a restored cluster starts with.
    pub revision: i64,
    /// The revision of its last record; 0 without any. It is below `revision` if a compaction has removed the last deletions.
    pub last_record: i64,
    /// The revision up to which earlier versions of keys may be gone.
    pub compacted: i64,
    /// The number of keys at its last revision.
    pub total_keys: u64,
    /// The cluster version, such as `3.6.0`. `None` if the members had not agreed on one yet.
    pub cluster_version: Option<String>,
    /// The members of the saved cluster.
    pub members: Vec<SavedMember>,
    /// Whether authentication is enabled.
    pub auth: bool,
    /// The user names, sorted.
    pub users: Vec<String>,
    /// The role names, sorted.
    pub roles: Vec<String>,
    /// The active alarms, such as `NOSPACE`. A restored cluster starts with them.
    pub alarms: BTreeSet<String>,
}

/// A member in the bucket `members`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SavedMember {
    /// The member ID.
    pub id: u64,
    /// The member name. Empty if the member had never started. etcd 3.5 may also save none for a member that has joined later.
    pub name: String,
    /// The advertised peer URLs.
    pub peer_urls: Vec<String>,
}

impl SavedMember {
    /// Reads a record: its name is the member ID, its value JSON. Invalid values are accepted, because etcd does not
    /// read them in a restore.
    pub(crate) fn read(name: &[u8], value: &[u8]) -> Option<Self> {
        let noted: Value = serde_json::from_slice(value).unwrap_or_default();
        let urls = noted["peerURLs"].as_array().into_iter().flatten();
        Some(Self {
            id: parse_id(&String::from_utf8_lossy(name))?,
            name: noted["name"].as_str().unwrap_or_default().to_owned(),
            peer_urls: urls.filter_map(Value::as_str).map(ToOwned::to_owned).collect(),
        })
    }
}

/// The revisions of the last finished and the last scheduled compaction.
#[derive(Clone, Copy, Debug, Default)]
pub struct Compaction {
    pub finished: i64,
    pub scheduled: i64,
}

impl Compaction {
    /// Reads nothing else.
    pub(crate) fn read(bolt: &Bolt<'_>) -> Result<Self, Damage> {
        let mut walk = Walk::new(bolt);
        let meta = walk.buckets()?.into_iter().find(|bucket| bucket.name == b"meta");
        compaction(&mut walk, &meta.ok_or_else(|| Damage::structure("it does not belong to etcd"))?)
    }

    /// The revision up to which earlier versions may be gone.
    pub(crate) fn revision(self) -> i64 {
        self.finished.max(self.scheduled)
    }
}

impl DatabaseContents {
    /// Reads the whole database, which also checks its structure. Keys are only counted on request, because that needs
    /// memory during a compaction, which is also the state after a restore.
    pub(crate) fn read(bolt: &Bolt<'_>, counts: bool) -> Result<Self, Damage> {
        Self::read_visiting(bolt, counts, &mut |_, _| Ok(()))
    }

    /// Like [`Self::read`], and passes on each record of the bucket `key`.
    pub(crate) fn read_visiting(
        bolt: &Bolt<'_>,
        counts: bool,
        visit: &mut crate::tree::EntryVisitor<'_>,
    ) -> Result<Self, Damage> {
        let mut walk = Walk::new(bolt);
        let buckets = walk.buckets()?;
        let find = |name: &[u8]| buckets.iter().find(|bucket| bucket.name == name);
        let (Some(meta), Some(keys)) = (find(b"meta"), find(b"key")) else {
            return Err(Damage::structure("it is a bbolt database, but does not belong to etcd"));
        };
        let compaction = compaction(&mut walk, meta)?;
        let mut count = Count { counts, compaction, last: 0, live: 0, unsettled: HashSet::new() };
        walk.entries(keys, &mut |name, value| count.add(name, value).and_then(|()| visit(name, value)))?;
        let compacted = compaction.revision();
        let mut found =
            Self { revision: count.last.max(compacted).max(1), last_record: count.last, compacted, ..Self::default() };
        let name = |key: &[u8]| String::from_utf8_lossy(key).into_owned();
        for bucket in buckets.iter().filter(|bucket| !matches!(bucket.name.as_slice(), b"meta" | b"key")) {
            walk.entries(bucket, &mut |key, value| {
                match (bucket.name.as_slice(), key) {
                    (b"cluster", b"clusterVersion") => found.cluster_version = Some(name(value)),
                    (b"auth", b"authEnabled") => found.auth = value == [1],
                    (b"authUsers", user) => found.users.push(name(user)),
                    (b"authRoles", role) => found.roles.push(name(role)),
                    (b"alarm", alarm) => found.alarms.extend(alarm_of(alarm)),
                    (b"members", id) => found.members.extend(SavedMember::read(id, value)),
                    _ => {}
                }
                Ok(())
            })?;
        }
        Ok(Self { total_keys: count.total()?, ..found })
    }
}

/// An `etcdserverpb.AlarmMember`, which is the key of the records in the bucket `alarm`.
#[derive(Message)]
struct AlarmMember {
    #[prost(int32, tag = "2")]
    alarm: i32,
}

/// The type of the alarm in such a key.
pub(crate) fn alarm_of(message: &[u8]) -> Option<String> {
    match AlarmMember::decode(message).ok()?.alarm {
        0 => None,
        1 => Some("NOSPACE".to_owned()),
        2 => Some("CORRUPT".to_owned()),
        other => Some(format!("number {other}")),
    }
}

/// Reads the last compactions from the bucket `meta`.
pub fn compaction(walk: &mut Walk<'_>, meta: &Bucket) -> Result<Compaction, Damage> {
    let mut found = Compaction::default();
    walk.entries(meta, &mut |key, value| {
        match key {
            FINISHED => found.finished = Record::of(value)?.revision,
            SCHEDULED => found.scheduled = Record::of(value)?.revision,
            _ => {}
        }
        Ok(())
    })?;
    Ok(found)
}

/// The entries of a bucket that `read` accepts. A missing bucket has none.
pub(crate) fn entries<T>(
    bolt: &Bolt<'_>,
    bucket: &[u8],
    read: fn(&[u8], &[u8]) -> Option<T>,
) -> Result<Vec<T>, Damage> {
    let mut found = Vec::new();
    visit_bucket(bolt, bucket, &mut |key, value| {
        found.extend(read(key, value));
        Ok(())
    })?;
    Ok(found)
}

/// A callback for each record. It gets the parsed name, the name, and the value.
type Visit<'v> = dyn FnMut(Record, &[u8], &[u8]) -> Result<(), Damage> + 'v;

/// Visits all records of the bucket `key` in order.
pub(crate) fn records(bolt: &Bolt<'_>, visit: &mut Visit<'_>) -> Result<(), Damage> {
    let exists = visit_bucket(bolt, b"key", &mut |name, value| visit(Record::of(name)?, name, value))?;
    if exists { Ok(()) } else { Err(Damage::structure("it has no keys of etcd")) }
}

/// Counts the keys at the last revision. The memory is constant, except during a compaction.
struct Count {
    counts: bool,
    compaction: Compaction,
    last: i64,
    /// The number of keys at the last finished compaction, plus those created and minus those deleted since.
    live: i64,
    /// The hashes of the keys that exist at the revision of an unfinished compaction.
    unsettled: HashSet<u64>,
}

impl Count {
    fn add(&mut self, name: &[u8], value: &[u8]) -> Result<(), Damage> {
        let record = Record::of(name)?;
        self.last = record.revision;
        // An empty record marks the first revision after a restore. It is not a key.
        if !self.counts || value.is_empty() {
            return Ok(());
        }
        let Compaction { finished, scheduled } = self.compaction;
        if record.revision > finished.max(scheduled) {
            // All changes after the compaction are present, including the creation of each key.
            if record.deletes {
                self.live -= 1;
            } else if key_value(value)?.version == 1 {
                self.live += 1;
            }
        } else if scheduled <= finished {
            // A finished compaction leaves one record for each existing key.
            self.live += i64::from(!record.deletes);
        } else if record.deletes {
            self.unsettled.remove(&key_hash(value)?);
        } else {
            self.unsettled.insert(key_hash(value)?);
        }
        Ok(())
    }

    fn total(&self) -> Result<u64, Damage> {
        let unsettled = i64::try_from(self.unsettled.len()).unwrap_or(i64::MAX);
        u64::try_from(self.live.saturating_add(unsettled))
            .map_err(|_| Damage::structure("more keys were deleted than created"))
    }
}

/// The parsed name of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Record {
    pub(crate) revision: i64,
    pub(crate) deletes: bool,
}

impl Record {
    pub(crate) fn of(name: &[u8]) -> Result<Self, Damage> {
        let strange = || Damage::structure("it has a record without a revision");
        let (deletes, name) = match name {
            [name @ .., b't'] if name.len() == 17 => (true, name),
            name => (false, name),
        };
        let revision = name.first_chunk().map(|bytes| i64::from_be_bytes(*bytes)).ok_or_else(strange)?;
        if name.len() != 17 || name[8] != b'_' || revision < 0 {
            return Err(strange());
        }
        Ok(Self { revision, deletes })
    }
}

/// The relevant fields of an `mvccpb.KeyValue`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoredKeyValue<'a> {
    /// The key.
    pub key: &'a [u8],
    /// 1 for the creation of the key. Each later change increments it.
    pub version: u64,
    /// The revision of its creation.
    pub create_revision: i64,
    /// The revision of this change.
    pub mod_revision: i64,
    /// The value.
    pub value: &'a [u8],
    /// 0 for none.
    pub lease: i64,
}

/// Parses the fields of the message.
///
/// # Errors
///
/// If it is no such message.
pub fn key_value(message: &[u8]) -> Result<StoredKeyValue<'_>, Damage> {
    let strange = || Damage::structure("it has a record without a key and its value");
    let mut found = StoredKeyValue::default();
    let mut rest = message;
    while !rest.is_empty() {
        let tag = decode_varint(&mut rest).map_err(|_| strange())?;
        let number = decode_varint(&mut rest).map_err(|_| strange())?;
        match tag & 7 {
            0 => {}
            2 => {
                let length = usize::try_from(number).map_err(|_| strange())?;
                let bytes = rest.split_off(..length).ok_or_else(strange)?;
                match tag >> 3 {
                    1 => found.key = bytes,
                    5 => found.value = bytes,
                    _ => {}
                }
            }
            _ => return Err(strange()),
        }
        match tag >> 3 {
            2 => found.create_revision = number.cast_signed(),
            3 => found.mod_revision = number.cast_signed(),
            4 => found.version = number,
            6 => found.lease = number.cast_signed(),
            _ => {}
        }
    }
    Ok(found)
}

/// A number that stands for the key in the message.
pub(crate) fn key_hash(message: &[u8]) -> Result<u64, Damage> {
    Ok(BuildHasherDefault::<DefaultHasher>::new().hash_one(key_value(message)?.key))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(b"\0\0\0\0\0\0\x01\x02_\0\0\0\0\0\0\0\0", Some((258, false)); "a change")]
    #[test_case(b"\0\0\0\0\0\0\0\x07_\0\0\0\0\0\0\0\x01t", Some((7, true)); "a deletion")]
    #[test_case(b"\0\0\0\0\0\0\0\x07-\0\0\0\0\0\0\0\x01", None; "another separator")]
    #[test_case(b"\xFF\0\0\0\0\0\0\x07_\0\0\0\0\0\0\0\x01", None; "a negative revision")]
    #[test_case(b"\0\0\0\0\0\0\0\x07_\0\0\0\0\0\0\0\x01x", None; "another mark")]
    #[test_case(b"", None; "nothing")]
    fn reads_names_of_records(name: &[u8], wanted: Option<(i64, bool)>) {
        let read = Record::of(name).ok();
        assert_eq!(read.map(|record| (record.revision, record.deletes)), wanted);
    }

    #[test_case(b"8e9e05c52164694d", br#"{"id":1,"peerURLs":["http://a:1","http://b:1"],"name":"a","clientURLs":[]}"#, Some(("a", 2)); "a member")]
    #[test_case(b"8e9e05c52164694d", br#"{"id":1,"peerURLs":["http://a:1"]}"#, Some(("", 1)); "one that has never started")]
    #[test_case(b"8e9e05c52164694d", b"{", Some(("", 0)); "one of which nothing can be read")]
    #[test_case(b"member", b"{}", None; "no id")]
    fn reads_members(name: &[u8], value: &[u8], wanted: Option<(&str, usize)>) {
        let read = SavedMember::read(name, value);
        assert_eq!(read.as_ref().map(|member| (member.name.as_str(), member.peer_urls.len())), wanted);
        assert!(read.is_none_or(|member| member.id == 0x8e9e_05c5_2164_694d));
    }

    #[test_case(b"\x08\x96\x01\x10\x01", Some("NOSPACE"); "no space")]
    #[test_case(b"\x08\x96\x01\x10\x02", Some("CORRUPT"); "other data")]
    #[test_case(b"\x08\x96\x01\x10\x07", Some("number 7"); "a kind of the future")]
    #[test_case(b"\x08\x96\x01", None; "no alarm")]
    #[test_case(b"\x10", None; "cut short")]
    fn reads_alarms(name: &[u8], wanted: Option<&str>) {
        assert_eq!(alarm_of(name).as_deref(), wanted);
    }

    #[test_case(b"\x0a\x01k\x10\x05\x18\x07\x20\x03\x2a\x02ab\x30\x09", Some((b"k", 3)); "all fields")]
    #[test_case(b"\x0a\x01k", Some((b"k", 0)); "only a key")]
    #[test_case(b"", Some((b"", 0)); "nothing")]
    #[test_case(b"\x0a\x05k", None; "cut short")]
    #[test_case(b"\x0b\x01k", None; "another type")]
    #[test_case(b"\x20\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", None; "an endless number")]
    fn reads_keys_and_versions(message: &[u8], wanted: Option<(&[u8], u64)>) {
        assert_eq!(key_value(message).ok().map(|found| (found.key, found.version)), wanted);
    }
}
