//! All buckets of a database but that of the keys. They are small, and held in memory.

use crate::record::hash;
use crate::zeros::{Stored, ZeroedEnds};
use etcd_config::version::Version;
use etcd_database::Loader;
use etcd_database::remains::{Bucket, Hole, Survey};
use etcd_facts::{hex, parse_id};
use etcd_wal::ConfChange;
use prost::Message;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

pub(crate) const ALARMS: &str = "alarm";
pub(crate) const AUTH: &str = "auth";
pub(crate) const CLUSTER: &str = "cluster";
pub(crate) const KEYS: &str = "key";
pub(crate) const LEASES: &str = "lease";
pub(crate) const MEMBERS: &str = "members";
pub(crate) const META: &str = "meta";
pub(crate) const REMOVED: &str = "members_removed";
pub(crate) const ROLES: &str = "authRoles";
pub(crate) const USERS: &str = "authUsers";

/// The cause of the hole that stands for a missing bucket.
pub(crate) const NO_BUCKET: &str = "no entry is left";

const APPLIED: &[u8] = b"consistent_index";
const TERM: &[u8] = b"term";
const CLUSTER_VERSION: &[u8] = b"clusterVersion";
const FINISHED: &[u8] = b"finishedCompactRev";
const SCHEDULED: &[u8] = b"scheduledCompactRev";

/// The entries of a bucket.
pub(crate) type Table = BTreeMap<Vec<u8>, Vec<u8>>;
static EMPTY: Table = Table::new();

/// The buckets by their names.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tables(BTreeMap<String, Table>);

/// What one root page leads to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Buckets {
    pub(crate) tables: Tables,
    pub(crate) keys: Option<Bucket>,
    /// With the name of their bucket, which is empty for the list of buckets.
    pub(crate) holes: Vec<(String, Hole)>,
    /// The buckets of users and roles in which an entry ends in a zeroed sector. That is no certain damage.
    pub(crate) zeroed: Vec<String>,
    /// The buckets that are too large for the root page, so that they can be older than the applied index in it.
    pub(crate) paged: BTreeMap<String, Bucket>,
}

impl Buckets {
    /// Reads all that the meta page leads to, except the keys.
    pub(crate) fn read(survey: &mut Survey<'_>) -> io::Result<Self> {
        let (buckets, holes) = survey.buckets()?;
        let mut found = Self::of(survey, buckets)?;
        found.holes.splice(..0, holes.into_iter().map(|hole| (String::new(), hole)));
        Ok(found)
    }

    /// Reads these buckets. An entry that etcd cannot have written is a hole.
    pub(crate) fn of(survey: &mut Survey<'_>, buckets: Vec<Bucket>) -> io::Result<Self> {
        let mut found = Self::default();
        for bucket in buckets {
            let name = String::from_utf8_lossy(&bucket.name).into_owned();
            if name == KEYS {
                found.keys = Some(bucket);
                continue;
            }
            found.paged.extend((!bucket.is_inline()).then(|| (name.clone(), bucket.clone())));

            let (table, mut is_valid, mut ends) = (found.tables.get_mut(&name), true, ZeroedEnds::default());
            let mut holes = survey.leaves(&bucket, &mut |leaf| {
                let fitting = leaf.iter().filter(|element| fits(&name, element.name, element.value));
                let before = table.len();
                table.extend(fitting.map(|element| (element.name.to_vec(), element.value.to_vec())));
                is_valid &= table.len() - before == leaf.len();
                Stored::all_of(leaf).for_each(|(element, stored)| ends.add(element.name, &stored));
                Ok(())
            })?;
            holes.extend((!is_valid).then(|| whole("an entry is invalid")));
            found.holes.extend(holes.into_iter().map(|hole| (name.clone(), hole)));
            if [ROLES, USERS].contains(&name.as_str()) && ends.keys().next().is_some() {
                found.zeroed.push(name);
            }
        }

        // etcd creates all of them at its first start.
        let lacks =
            |name: &&str| if *name == KEYS { found.keys.is_none() } else { !found.tables.0.contains_key(*name) };
        let lacking: Vec<_> = [AUTH, KEYS, LEASES, META, ROLES, USERS].into_iter().filter(lacks).collect();
        found.holes.extend(lacking.into_iter().map(|name| (name.to_owned(), whole(NO_BUCKET))));
        Ok(found)
    }

    pub(crate) fn holes_in(&self, bucket: &str) -> impl Iterator<Item = &Hole> {
        self.holes.iter().filter(move |(name, _)| name == bucket).map(|(_, hole)| hole)
    }
}

/// A hole as large as its bucket.
pub(crate) fn whole(cause: &str) -> Hole {
    Hole { from: None, before: None, cause: cause.to_owned() }
}

/// Whether etcd can have written this entry to this bucket.
pub(crate) fn fits(bucket: &str, name: &[u8], value: &[u8]) -> bool {
    match bucket {
        ALARMS => RaisedAlarm::decode(name).is_ok(),
        AUTH if name == b"authEnabled" => matches!(value, [0 | 1]),
        AUTH if name == b"authRevision" => value.len() == 8,
        // It ends with a number, and none is written with a zero as its last byte.
        LEASES if value.ends_with(&[0]) => false,
        LEASES => Lease::decode(value).is_ok_and(|lease| lease.id.to_be_bytes() == name && lease.ttl > 0),
        MEMBERS | REMOVED => parse_id(&String::from_utf8_lossy(name)).is_some(),
        META if [APPLIED, TERM].contains(&name) => value.len() == 8,
        META if [FINISHED, SCHEDULED].contains(&name) => crate::record::Name::parse(value).is_some(),
        ROLES => Role::decode(value).is_ok_and(|role| role.name == name && role.encoded_len() == value.len()),
        USERS => User::decode(value).is_ok_and(|user| user.name == name && user.encoded_len() == value.len()),
        _ => true,
    }
}

impl Tables {
    pub(crate) fn get(&self, bucket: &str) -> &Table {
        self.0.get(bucket).unwrap_or(&EMPTY)
    }

    pub(crate) fn get_mut(&mut self, bucket: &str) -> &mut Table {
        self.0.entry(bucket.to_owned()).or_default()
    }

    /// The index of the last entry that was applied.
    pub(crate) fn applied(&self) -> u64 {
        self.number(META, APPLIED).unwrap_or(0)
    }

    /// The term of that entry. etcd 3.4 does not save it.
    pub(crate) fn term(&self) -> Option<u64> {
        self.number(META, TERM)
    }

    /// Keeps the term as old as it is if the log does not have the entry.
    pub(crate) fn set_applied(&mut self, index: u64, term: Option<u64>) {
        let meta = self.get_mut(META);
        meta.insert(APPLIED.to_vec(), index.to_be_bytes().to_vec());
        if let Some((saved, term)) = meta.get_mut(TERM).zip(term) {
            *saved = term.to_be_bytes().to_vec();
        }
    }

    /// The revision of the last compaction that has finished.
    pub(crate) fn finished_compaction(&self) -> i64 {
        self.number(META, FINISHED).unwrap_or(0).cast_signed()
    }

    /// The revision up to which earlier versions may be gone.
    pub(crate) fn compacted(&self) -> i64 {
        self.number(META, SCHEDULED).unwrap_or(0).cast_signed().max(self.finished_compaction())
    }

    pub(crate) fn set_compacted(&mut self, revision: i64) {
        let name = crate::record::Name { revision, position: 0, deletes: false }.to_bytes();
        self.get_mut(META).extend([FINISHED, SCHEDULED].map(|key| (key.to_vec(), name.clone())));
    }

    pub(crate) fn is_auth_enabled(&self) -> bool {
        self.get(AUTH).get(&b"authEnabled"[..]).is_some_and(|value| value == &[1])
    }

    pub(crate) fn auth_revision(&self) -> u64 {
        self.number(AUTH, b"authRevision").unwrap_or(0)
    }

    pub(crate) fn user(&self, name: &[u8]) -> Option<User> {
        User::decode(self.get(USERS).get(name)?.as_slice()).ok()
    }

    pub(crate) fn role(&self, name: &[u8]) -> Option<Role> {
        Role::decode(self.get(ROLES).get(name)?.as_slice()).ok()
    }

    /// A number that stands for all users and roles. It leaves out the passwords, to which etcd 3.4 adds another salt each
    /// time that it applies them.
    pub(crate) fn hash_access(&self) -> u64 {
        let users = self.get(USERS).keys().filter_map(|name| self.user(name)).map(|user| (user.name, user.roles));
        hash((Vec::from_iter(users), self.get(ROLES)))
    }

    /// Adds root if authentication is on without it, which etcd never allows. No password fits its hash. Returns whether it was missing.
    pub(crate) fn add_root(&mut self) -> bool {
        let root = || b"root".to_vec();
        if !self.is_auth_enabled() || self.user(&root()).is_some_and(|user| user.roles.contains(&root())) {
            return false;
        }
        let user = User { name: root(), password: b"!".to_vec(), roles: vec![root()], options: Some(Vec::new()) };
        self.get_mut(USERS).insert(root(), user.encode_to_vec());
        true
    }

    pub(crate) fn has_lease(&self, id: i64) -> bool {
        self.get(LEASES).contains_key(&id.to_be_bytes()[..])
    }

    /// Adds a lease, unless it is there.
    pub(crate) fn grant(&mut self, id: i64, ttl: i64) {
        self.get_mut(LEASES).entry(id.to_be_bytes().to_vec()).or_insert_with(|| Lease { id, ttl }.encode_to_vec());
    }

    pub(crate) fn alarms(&self) -> impl Iterator<Item = RaisedAlarm> {
        self.get(ALARMS).keys().filter_map(|name| RaisedAlarm::decode(name.as_slice()).ok())
    }

    /// The IDs in [`MEMBERS`] or [`REMOVED`].
    pub(crate) fn member_ids(&self, bucket: &str) -> BTreeSet<u64> {
        self.get(bucket).keys().filter_map(|name| parse_id(&String::from_utf8_lossy(name))).collect()
    }

    /// Adds, moves or removes a member. A restore replaces the members, so their other changes do not matter.
    pub(crate) fn change_members(&mut self, change: &ConfChange) {
        let id = hex(change.node_id).into_bytes();
        match change.kind {
            ConfChange::ADD_VOTER | ConfChange::ADD_LEARNER if !self.get(REMOVED).contains_key(&id) => {
                self.get_mut(MEMBERS).entry(id).or_insert_with(|| change.context.clone());
            }
            ConfChange::UPDATE => {
                self.get_mut(MEMBERS).entry(id).and_modify(|member| member.clone_from(&change.context));
            }
            ConfChange::REMOVE => {
                self.get_mut(MEMBERS).remove(&id);
                self.get_mut(REMOVED).insert(id, b"removed".to_vec());
            }
            _ => {}
        }
    }

    pub(crate) fn cluster_version(&self) -> Option<Version> {
        std::str::from_utf8(self.get(CLUSTER).get(CLUSTER_VERSION)?).ok()?.parse().ok()
    }

    /// From 3.6 on, the version of the storage follows that of the cluster.
    pub(crate) fn set_cluster_version(&mut self, version: Version) {
        let text = version.to_string().into_bytes();
        self.get_mut(CLUSTER).insert(CLUSTER_VERSION.to_vec(), text.clone());
        self.get_mut(META).remove(&b"storageVersion"[..]);
        if version.series() >= (3, 6) {
            self.get_mut(META).insert(b"storageVersion".to_vec(), text);
        }
    }

    /// Removes all that makes a server talk to others, or check its version against a downgrade.
    pub(crate) fn isolate(&mut self) {
        self.get_mut(MEMBERS).clear();
        self.get_mut(REMOVED).clear();
        self.get_mut(CLUSTER).retain(|name, _| name == CLUSTER_VERSION);
    }

    /// Writes all buckets in the order of their names. `keys` adds the one of the keys.
    pub(crate) fn write(
        &self,
        loader: &mut Loader<'_>,
        keys: impl FnOnce(&mut Loader<'_>) -> io::Result<()>,
    ) -> io::Result<()> {
        let (before, after): (Vec<_>, Vec<_>) = self.0.iter().partition(|(name, _)| name.as_str() < KEYS);
        before.into_iter().try_for_each(|(name, table)| write_table(loader, name, table))?;
        keys(loader)?;
        after.into_iter().try_for_each(|(name, table)| write_table(loader, name, table))
    }

    fn number(&self, bucket: &str, name: &[u8]) -> Option<u64> {
        self.get(bucket).get(name)?.first_chunk().copied().map(u64::from_be_bytes)
    }
}

fn write_table(loader: &mut Loader<'_>, name: &str, table: &Table) -> io::Result<()> {
    table.iter().try_for_each(|(key, value)| loader.put(key, value))?;
    loader.end_bucket(name.as_bytes())
}

/// An `etcdserverpb.AlarmMember`.
#[derive(Message)]
pub(crate) struct RaisedAlarm {
    #[prost(uint64, tag = "1")]
    pub(crate) member_id: u64,
    #[prost(int32, tag = "2")]
    pub(crate) kind: i32,
}

/// A `leasepb.Lease`.
#[derive(Message)]
struct Lease {
    #[prost(int64, tag = "1")]
    id: i64,
    #[prost(int64, tag = "2")]
    ttl: i64,
}

/// An `authpb.User`.
#[derive(Message)]
pub(crate) struct User {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) name: Vec<u8>,
    /// A hash of bcrypt.
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) password: Vec<u8>,
    #[prost(bytes = "vec", repeated, tag = "3")]
    pub(crate) roles: Vec<Vec<u8>>,
    #[prost(bytes = "vec", optional, tag = "4")]
    pub(crate) options: Option<Vec<u8>>,
}

/// An `authpb.Role`.
#[derive(Message)]
pub(crate) struct Role {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) name: Vec<u8>,
    #[prost(message, repeated, tag = "2")]
    pub(crate) permissions: Vec<Permission>,
}

/// An `authpb.Permission`.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Permission {
    #[prost(int32, tag = "1")]
    pub(crate) kind: i32,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) end: Vec<u8>,
}

impl Permission {
    pub(crate) const READ: i32 = 0;
    pub(crate) const WRITE: i32 = 1;
    pub(crate) const READ_WRITE: i32 = 2;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_with_a_zeroed_last_byte_is_invalid() {
        let (name, mut value) = (7_i64.to_be_bytes(), Lease { id: 7, ttl: 36_000 }.encode_to_vec());
        assert!(fits(LEASES, &name, &value));
        *value.last_mut().unwrap() = 0;
        assert!(Lease::decode(value.as_slice()).is_ok() && !fits(LEASES, &name, &value));
    }
}
