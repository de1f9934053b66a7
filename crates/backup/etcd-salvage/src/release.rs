//! The requests that some patch releases of etcd carry out, and others deny. The log has them either way, and no file
//! says which patch release has answered them. So only a database that has applied one shows its outcome.
//!
//! * From 3.4.42, 3.5.28 and 3.6.9 on, the operations of a nested transaction need permissions.
//! * From 3.4.44, 3.5.30 and 3.6.11 on, a put within a transaction needs the permission to read the previous value that
//!   it asks for, and the permission to write all keys of its lease.
//! * From 3.4.25 and 3.5.8 on, a permission for an empty range is refused.

use crate::base::Base;
use crate::check::{ROOT, Ranges};
use crate::log::Log;
use crate::record::Record;
use crate::report::{Doubts, counted};
use crate::request::{Put, Request, Txn, Write};
use crate::tables::{Permission, ROLES, Tables, USERS};
use etcd_config::version::Version;
use etcd_facts::key_names::shown;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;

/// The first series in which all releases check transactions alike.
const CHECKS_TRANSACTIONS: (u16, u16) = (3, 7);
/// The first series in which all releases refuse an empty range.
const CHECKS_RANGES: (u16, u16) = (3, 6);

/// The entries after a base whose outcome depends on the release that applies them.
#[derive(Debug, Default)]
pub(crate) struct Disputed {
    /// In order.
    pub(crate) indexes: Vec<u64>,
    keys: BTreeSet<Vec<u8>>,
    deletes: bool,
    grants: bool,
}

impl Disputed {
    pub(crate) fn after(base: &Base<'_>, log: &Log) -> io::Result<Self> {
        let (applied, mut disputed) = (base.applied(), Self::default());
        let mut series = base.buckets.tables.cluster_version().map(Version::series);
        if log.reach(applied) == applied {
            return Ok(disputed);
        }

        let mut access = Access::of(base)?;
        for index in applied + 1..=log.reach(applied) {
            let request = log.request(index)?;
            series = request.cluster_version().map(Version::series).or(series);

            let by_transaction = series < Some(CHECKS_TRANSACTIONS) && access.depends_on_release(&request);
            let by_grant = series < Some(CHECKS_RANGES) && grants_empty_range(&request);
            if by_transaction || by_grant {
                disputed.add(index, &request);
            }
            access.apply(&request);
        }
        Ok(disputed)
    }

    fn add(&mut self, index: u64, request: &Request) {
        self.indexes.push(index);
        self.grants |= request.changes_access();
        for write in request.operations() {
            match write {
                Write::Put(put) => self.keys.insert(put.key.clone()),
                Write::Delete(range) => self.keys.insert(range.key.clone()),
            };
            self.deletes |= matches!(write, Write::Delete(_));
        }
    }

    pub(crate) fn doubts(&self) -> Option<Doubts> {
        let (first, requests) = (self.indexes.first()?, counted(self.indexes.len() as u64, "request", "requests"));
        Some(Doubts {
            keys: self.keys.iter().map(|key| shown(key)).collect(),
            deleted_keys_may_be_back: self.deletes,
            users_may_be_back: self.grants,
            notes: vec![format!(
                "from entry {first} on, the log has {requests} that some patch releases of etcd deny and others carry \
                 out: the result is right only if the log was applied by the very release that the members ran"
            )],
            ..Doubts::default()
        })
    }
}

fn grants_empty_range(request: &Request) -> bool {
    let granted = request.role_grant_permission.as_ref().and_then(|grant| grant.permission.as_ref());
    granted.is_some_and(|Permission { key, end, .. }| key.is_empty() || (!matches!(end[..], [] | [0]) && end <= key))
}

/// The users, roles and leases at an entry of the log.
struct Access {
    is_enabled: bool,
    users: HashMap<Vec<u8>, Vec<Vec<u8>>>,
    roles: HashMap<Vec<u8>, Vec<Permission>>,
    /// The keys that may be attached to each lease.
    leases: HashMap<i64, HashSet<Vec<u8>>>,
}

impl Access {
    fn of(base: &Base<'_>) -> io::Result<Self> {
        let tables: &Tables = &base.buckets.tables;
        let users = tables.get(USERS).keys().filter_map(|name| tables.user(name)).map(|user| (user.name, user.roles));
        let roles = tables.get(ROLES).keys().filter_map(|name| tables.role(name));

        let mut leases: HashMap<i64, HashSet<Vec<u8>>> = HashMap::new();
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of).filter(|record| record.fields.lease != 0) {
                leases.entry(record.fields.lease).or_default().insert(record.fields.key.to_vec());
            }
            Ok(())
        })?;
        let (users, roles) = (users.collect(), roles.map(|role| (role.name, role.permissions)).collect());
        Ok(Self { is_enabled: tables.is_auth_enabled(), users, roles, leases })
    }

    /// The roles of the sender, if its permissions are checked.
    fn limiting_roles(&self, request: &Request) -> Option<&[Vec<u8>]> {
        let roles = request.header.as_ref().and_then(|header| self.users.get(&header.user));
        let roles = roles.map_or(&[][..], Vec::as_slice);
        (self.is_enabled && !roles.iter().any(|role| role == ROOT)).then_some(roles)
    }

    /// Whether an early release carries out a transaction that a later one denies.
    fn depends_on_release(&self, request: &Request) -> bool {
        let Some((txn, roles)) = request.txn.as_ref().zip(self.limiting_roles(request)) else { return false };
        let mut rights = Rights { read: Ranges::default(), write: Ranges::default(), leases: &self.leases };
        for Permission { kind, key, end } in roles.iter().filter_map(|role| self.roles.get(role)).flatten() {
            if *kind != Permission::WRITE {
                rights.read.add(key, end);
            }
            if *kind != Permission::READ {
                rights.write.add(key, end);
            }
        }
        request.writes() && rights.passes_early_checks(txn) && !rights.passes_later_checks(txn)
    }

    fn apply(&mut self, request: &Request) {
        for write in request.operations() {
            if let Write::Put(Put { key, lease, .. }) = write
                && *lease != 0
            {
                self.leases.entry(*lease).or_default().insert(key.clone());
            }
        }
        if request.changes_access() && self.limiting_roles(request).is_none() {
            self.change_users(request);
            self.change_roles(request);
        }
    }

    fn change_users(&mut self, request: &Request) {
        let has_root = self.users.get(ROOT).is_some_and(|roles| roles.iter().any(|role| role == ROOT));
        self.is_enabled =
            request.auth_disable.is_none() && (self.is_enabled || (request.auth_enable.is_some() && has_root));

        if let Some(added) = &request.user_add {
            self.users.entry(added.name.clone()).or_default();
        }
        if let Some(deleted) = request.user_delete.as_ref().filter(|user| !self.is_enabled || user.name != ROOT) {
            self.users.remove(&deleted.name);
        }
        if let Some(grant) = &request.user_grant_role
            && (grant.role == ROOT || self.roles.contains_key(&grant.role))
        {
            self.users.entry(grant.user.clone()).and_modify(|roles| roles.push(grant.role.clone()));
        }
        if let Some(revoke) = &request.user_revoke_role
            && !(self.is_enabled && revoke.user == ROOT && revoke.role == ROOT)
        {
            self.users.entry(revoke.user.clone()).and_modify(|roles| roles.retain(|role| *role != revoke.role));
        }
    }

    fn change_roles(&mut self, request: &Request) {
        if let Some(added) = &request.role_add {
            self.roles.entry(added.name.clone()).or_default();
        }
        if let Some(deleted) = request.role_delete.as_ref().filter(|role| !self.is_enabled || role.name != ROOT) {
            self.roles.remove(&deleted.name);
            self.users.values_mut().for_each(|roles| roles.retain(|role| *role != deleted.name));
        }
        if let Some(grant) = &request.role_grant_permission
            && let Some((permissions, granted)) = self.roles.get_mut(&grant.role).zip(grant.permission.as_ref())
        {
            permissions.retain(|old| (&old.key, &old.end) != (&granted.key, &granted.end));
            permissions.push(granted.clone());
        }
        if let Some(revoke) = &request.role_revoke_permission
            && let Some(permissions) = self.roles.get_mut(&revoke.role)
        {
            permissions.retain(|old| (&old.key, &old.end) != (&revoke.key, &revoke.end));
        }
    }
}

/// What one user may do.
struct Rights<'a> {
    read: Ranges,
    write: Ranges,
    leases: &'a HashMap<i64, HashSet<Vec<u8>>>,
}

impl Rights<'_> {
    /// Whether the user may access each single key that a transaction names at its top level. Every release denies it
    /// otherwise. Ranges are left out, because several permissions may cover one together.
    fn passes_early_checks(&self, txn: &Txn) -> bool {
        txn.compare.iter().all(|compare| self.read.contains(&compare.key))
            && txn.success.iter().chain(&txn.failure).all(|operation| {
                operation.read.iter().all(|range| self.read.contains(&range.key))
                    && operation.put.iter().all(|put| self.write.contains(&put.key))
                    && operation.delete.iter().all(|range| self.write.contains(&range.key))
            })
    }

    /// Whether a transaction certainly passes the checks that later releases have added.
    fn passes_later_checks(&self, txn: &Txn) -> bool {
        txn.success.iter().chain(&txn.failure).all(|operation| {
            operation.put.iter().all(|put| self.may_use_options(put))
                && operation.txn.iter().all(|nested| self.may_nest(nested))
        })
    }

    fn may_use_options(&self, put: &Put) -> bool {
        let mut attached = self.leases.get(&put.lease).into_iter().flatten();
        (!put.prev_kv || self.read.contains(&put.key)) && attached.all(|key| self.write.contains(key))
    }

    fn may_nest(&self, txn: &Txn) -> bool {
        self.passes_later_checks(txn)
            && txn.compare.iter().all(|compare| self.read.covers(&compare.key, &compare.end))
            && txn.success.iter().chain(&txn.failure).all(|operation| {
                operation.read.iter().all(|range| self.read.covers(&range.key, &range.end))
                    && operation.put.iter().all(|put| self.write.contains(&put.key))
                    && operation.delete.iter().all(|range| {
                        self.write.covers(&range.key, &range.end)
                            && (!range.returns_previous() || self.read.covers(&range.key, &range.end))
                    })
            })
    }
}
