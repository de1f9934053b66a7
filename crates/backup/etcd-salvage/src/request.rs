//! The requests in the entries of the log, as `etcdserverpb` defines them. Only what a salvage looks at is decoded.

use crate::tables::Permission;
use etcd_config::version::Version;
use etcd_wal::RaftEntry;
use prost::Message;

/// The path under which etcd 3.4 and 3.5 set the cluster version.
const V2_VERSION: &str = "/0/version";
/// The end of the path under which they set the attributes of a member.
const V2_ATTRIBUTES: &str = "/attributes";
/// How many bits of a request's ID count milliseconds. They stand before a counter of 8 bits.
const TIME_BITS: u32 = 40;

/// An `InternalRaftRequest`. It has one of its requests, or none that matters here.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Request {
    #[prost(message, optional, tag = "100")]
    pub(crate) header: Option<Header>,
    #[prost(message, optional, tag = "2")]
    pub(crate) v2: Option<V2>,
    #[prost(message, optional, tag = "4")]
    pub(crate) put: Option<Put>,
    #[prost(message, optional, tag = "5")]
    pub(crate) delete: Option<Range>,
    #[prost(message, optional, tag = "6")]
    pub(crate) txn: Option<Txn>,
    #[prost(message, optional, tag = "8")]
    pub(crate) lease_grant: Option<LeaseGrant>,
    #[prost(message, optional, tag = "9")]
    pub(crate) lease_revoke: Option<LeaseRevoke>,
    #[prost(message, optional, tag = "10")]
    pub(crate) alarm: Option<Alarm>,
    #[prost(message, optional, tag = "1000")]
    pub(crate) auth_enable: Option<()>,
    #[prost(message, optional, tag = "1011")]
    pub(crate) auth_disable: Option<()>,
    #[prost(message, optional, tag = "1100")]
    pub(crate) user_add: Option<Named>,
    #[prost(message, optional, tag = "1101")]
    pub(crate) user_delete: Option<Named>,
    #[prost(message, optional, tag = "1103")]
    pub(crate) user_change_password: Option<Named>,
    #[prost(message, optional, tag = "1104")]
    pub(crate) user_grant_role: Option<UserRole>,
    #[prost(message, optional, tag = "1105")]
    pub(crate) user_revoke_role: Option<UserRole>,
    #[prost(message, optional, tag = "1200")]
    pub(crate) role_add: Option<Named>,
    #[prost(message, optional, tag = "1201")]
    pub(crate) role_delete: Option<Named>,
    #[prost(message, optional, tag = "1203")]
    pub(crate) role_grant_permission: Option<GrantPermission>,
    #[prost(message, optional, tag = "1204")]
    pub(crate) role_revoke_permission: Option<RevokePermission>,
    #[prost(message, optional, tag = "1300")]
    pub(crate) cluster_version_set: Option<Named>,
    #[prost(message, optional, tag = "1301")]
    pub(crate) member_attributes_set: Option<()>,
    #[prost(message, optional, tag = "1302")]
    pub(crate) downgrade_info_set: Option<()>,
}

impl Request {
    /// The request in an entry. Before 3.6, a request of the v2 API stands there by itself.
    pub(crate) fn of(entry: &RaftEntry) -> Self {
        if entry.kind != RaftEntry::NORMAL {
            return Self::default();
        }
        let data = entry.data.as_slice();
        Self::decode(data).unwrap_or_else(|_| Self { v2: V2::decode(data).ok(), ..Self::default() })
    }

    /// Whether a client asks for a change of keys, leases, users or roles. It may have been refused.
    pub(crate) fn writes(&self) -> bool {
        let changes_lease = self.lease_grant.is_some() || self.lease_revoke.is_some();
        !self.operations().is_empty() || changes_lease || self.changes_access()
    }

    /// The puts and deletes that it can make, in any branch.
    pub(crate) fn operations(&self) -> Vec<Write<'_>> {
        let mut writes = Vec::from_iter(self.put.as_ref().map(Write::Put));
        writes.extend(self.delete.as_ref().map(Write::Delete));
        self.txn.iter().for_each(|txn| txn.collect_writes(&mut writes));
        writes
    }

    pub(crate) fn changes_access(&self) -> bool {
        self.changed_user().is_some() || self.changed_role().is_some() || self.switches_auth()
    }

    pub(crate) fn changed_user(&self) -> Option<&[u8]> {
        let named = [&self.user_add, &self.user_delete, &self.user_change_password].into_iter().flatten();
        let with_role = [&self.user_grant_role, &self.user_revoke_role].into_iter().flatten();
        named.map(|named| &*named.name).chain(with_role.map(|change| &*change.user)).next()
    }

    pub(crate) fn changed_role(&self) -> Option<&[u8]> {
        let named = [&self.role_add, &self.role_delete].into_iter().flatten().map(|named| &*named.name);
        let granted = self.role_grant_permission.iter().map(|grant| &*grant.role);
        named.chain(granted).chain(self.role_revoke_permission.iter().map(|revoke| &*revoke.role)).next()
    }

    pub(crate) fn switches_auth(&self) -> bool {
        self.auth_enable.is_some() || self.auth_disable.is_some()
    }

    pub(crate) fn changes_alarm(&self) -> bool {
        self.alarm.as_ref().is_some_and(|alarm| alarm.action != Alarm::GET)
    }

    /// Whether it is about members, versions or the v2 store, none of which a scratch server has.
    pub(crate) fn concerns_cluster(&self) -> bool {
        let of_members = self.member_attributes_set.is_some() || self.downgrade_info_set.is_some();
        self.v2.is_some() || self.cluster_version_set.is_some() || of_members
    }

    /// Whether a member publishes its name and addresses, as it does at each start before it serves clients.
    pub(crate) fn announces_start(&self) -> bool {
        self.member_attributes_set.is_some() || self.v2.as_ref().is_some_and(|v2| v2.path.ends_with(V2_ATTRIBUTES))
    }

    /// The cluster version that it sets.
    pub(crate) fn cluster_version(&self) -> Option<Version> {
        let by_v2 = self.v2.as_ref().filter(|v2| v2.method == "PUT" && v2.path == V2_VERSION).map(|v2| &v2.value);
        let text = by_v2.or(self.cluster_version_set.as_ref().map(|set| &set.name))?;
        std::str::from_utf8(text).ok()?.parse().ok()
    }

    pub(crate) fn has_id(&self) -> bool {
        self.id() != 0
    }

    /// Whether the server that has proposed it started after this time, in milliseconds since 1970. A server counts its
    /// IDs from the time of its start, more slowly than time passes.
    pub(crate) fn is_proposed_after(&self, milliseconds: u64) -> bool {
        let lead = (self.id() >> 8).wrapping_sub(milliseconds) % (1 << TIME_BITS);
        (1..1 << (TIME_BITS - 1)).contains(&lead)
    }

    fn id(&self) -> u64 {
        self.header.as_ref().map(|header| header.id).or(self.v2.as_ref().map(|v2| v2.id)).unwrap_or(0)
    }
}

/// Who has sent a request. It has no user without a login.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Header {
    #[prost(uint64, tag = "1")]
    pub(crate) id: u64,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) user: Vec<u8>,
    /// etcd refuses the request if users or roles have changed since.
    #[prost(uint64, tag = "3")]
    pub(crate) auth_revision: u64,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct V2 {
    #[prost(uint64, tag = "1")]
    id: u64,
    #[prost(string, tag = "2")]
    method: String,
    #[prost(string, tag = "3")]
    path: String,
    #[prost(bytes = "vec", tag = "4")]
    value: Vec<u8>,
}

/// A change of keys.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Write<'a> {
    Put(&'a Put),
    Delete(&'a Range),
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct Put {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "3")]
    pub(crate) lease: i64,
    #[prost(bool, tag = "4")]
    pub(crate) prev_kv: bool,
    #[prost(bool, tag = "5")]
    pub(crate) ignore_value: bool,
    #[prost(bool, tag = "6")]
    pub(crate) ignore_lease: bool,
}

/// The keys of a read or a delete.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Range {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) end: Vec<u8>,
    /// The limit of a read, or `prev_kv` of a delete.
    #[prost(int64, tag = "3")]
    limit_or_prev_kv: i64,
    /// Of a read.
    #[prost(int64, tag = "4")]
    pub(crate) revision: i64,
}

impl Range {
    /// Whether a delete asks for the values that it removes.
    pub(crate) fn returns_previous(&self) -> bool {
        self.limit_or_prev_kv != 0
    }
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct Txn {
    #[prost(message, repeated, tag = "1")]
    pub(crate) compare: Vec<Compare>,
    #[prost(message, repeated, tag = "2")]
    pub(crate) success: Vec<Operation>,
    #[prost(message, repeated, tag = "3")]
    pub(crate) failure: Vec<Operation>,
}

impl Txn {
    fn collect_writes<'a>(&'a self, writes: &mut Vec<Write<'a>>) {
        for operation in self.success.iter().chain(&self.failure) {
            writes.extend(operation.write());
            operation.txn.iter().for_each(|txn| txn.collect_writes(writes));
        }
    }
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct Compare {
    #[prost(int32, tag = "1")]
    pub(crate) result: i32,
    #[prost(int32, tag = "2")]
    pub(crate) target: i32,
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) key: Vec<u8>,
    #[prost(int64, tag = "4")]
    pub(crate) version: i64,
    #[prost(int64, tag = "5")]
    pub(crate) create_revision: i64,
    #[prost(int64, tag = "6")]
    pub(crate) mod_revision: i64,
    #[prost(bytes = "vec", tag = "64")]
    pub(crate) end: Vec<u8>,
}

impl Compare {
    const EQUAL: i32 = 0;
    const VERSION: i32 = 0;
    const CREATE: i32 = 1;
    pub(crate) const MOD: i32 = 2;

    /// The revision at which one key must have been changed last. 0 if it must not exist.
    pub(crate) fn requires_revision(&self) -> Option<i64> {
        if self.result != Self::EQUAL || !self.end.is_empty() {
            return None;
        }
        match self.target {
            Self::MOD => Some(self.mod_revision),
            Self::VERSION if self.version == 0 => Some(0),
            Self::CREATE if self.create_revision == 0 => Some(0),
            _ => None,
        }
    }
}

/// A `RequestOp`. It has one of these.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Operation {
    #[prost(message, optional, tag = "1")]
    pub(crate) read: Option<Range>,
    #[prost(message, optional, tag = "2")]
    pub(crate) put: Option<Put>,
    #[prost(message, optional, tag = "3")]
    pub(crate) delete: Option<Range>,
    #[prost(message, optional, tag = "4")]
    pub(crate) txn: Option<Txn>,
}

impl Operation {
    pub(crate) fn write(&self) -> Option<Write<'_>> {
        self.put.as_ref().map(Write::Put).or(self.delete.as_ref().map(Write::Delete))
    }
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct LeaseGrant {
    #[prost(int64, tag = "1")]
    pub(crate) ttl: i64,
    #[prost(int64, tag = "2")]
    pub(crate) id: i64,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct LeaseRevoke {
    #[prost(int64, tag = "1")]
    pub(crate) id: i64,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct Alarm {
    #[prost(int32, tag = "1")]
    pub(crate) action: i32,
    #[prost(uint64, tag = "2")]
    pub(crate) member_id: u64,
    #[prost(int32, tag = "3")]
    pub(crate) kind: i32,
}

impl Alarm {
    const GET: i32 = 0;
    pub(crate) const ACTIVATE: i32 = 1;
    pub(crate) const NOSPACE: i32 = 1;
    pub(crate) const CORRUPT: i32 = 2;
}

/// Grants a role to a user, or revokes it.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct UserRole {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) user: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) role: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct GrantPermission {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) role: Vec<u8>,
    #[prost(message, optional, tag = "2")]
    pub(crate) permission: Option<Permission>,
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct RevokePermission {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) role: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) end: Vec<u8>,
}

/// A request whose first field is a name, or a version.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct Named {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) name: Vec<u8>,
}
