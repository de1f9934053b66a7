//! Whether etcd has certainly carried out a request. The log also has those that it refused when it applied them: for
//! their permissions, for an alarm, or for a lease that did not exist.
//!
//! The database has the state after the last request. So requests are taken backwards, and each one that changes this
//! state makes less of it known.

use super::ranges::Ranges;
use crate::request::{Header, Operation, Put, Request, Txn};
use crate::tables::{Permission, Tables};
use std::collections::{HashMap, HashSet};

pub(crate) const ROOT: &[u8] = b"root";
/// The longest TTL that etcd grants.
const MAX_TTL: i64 = 9_000_000_000;

/// What is known of the state before a request.
pub(super) struct Admission<'a> {
    tables: &'a Tables,
    auth_is_off: bool,
    /// A request with an older one is refused.
    auth_revision: u64,
    /// Whether users and roles are those of the database.
    knows_access: bool,
    may_have_alarm: bool,
    /// Leases that did not exist before.
    granted: HashSet<i64>,
    /// What each user may read and write.
    permitted: HashMap<Vec<u8>, Ranges>,
}

impl<'a> Admission<'a> {
    pub(super) fn new(tables: &'a Tables) -> Self {
        Self {
            tables,
            auth_is_off: !tables.is_auth_enabled(),
            auth_revision: tables.auth_revision(),
            knows_access: true,
            may_have_alarm: tables.alarms().next().is_some(),
            granted: HashSet::new(),
            permitted: HashMap::new(),
        }
    }

    /// Moves to the state before a request, and returns whether it was certainly admitted.
    pub(super) fn undo(&mut self, request: &Request) -> bool {
        let header = request.header.clone().unwrap_or_default();
        self.may_have_alarm |= request.changes_alarm();
        self.auth_is_off &= !request.switches_auth();
        self.granted.extend(request.lease_grant.as_ref().map(|grant| grant.id));
        if request.changes_access() {
            (self.auth_revision, self.knows_access) = (header.auth_revision, false);
        }

        let is_valid = request.put.as_ref().is_none_or(|put| self.can_put(put))
            && request.txn.as_ref().is_none_or(|txn| self.can_run(txn))
            && request.lease_grant.as_ref().is_none_or(|grant| grant.ttl <= MAX_TTL);
        is_valid && !self.may_have_alarm && (self.auth_is_off || self.permits(&header, request))
    }

    fn can_put(&self, put: &Put) -> bool {
        let has_lease = put.lease == 0 || (self.tables.has_lease(put.lease) && !self.granted.contains(&put.lease));
        has_lease && !put.ignore_value && !put.ignore_lease
    }

    /// A transaction fails as a whole if one operation does.
    fn can_run(&self, txn: &Txn) -> bool {
        txn.success.iter().chain(&txn.failure).all(|Operation { read, put, txn, .. }| {
            read.as_ref().is_none_or(|read| read.revision == 0)
                && put.as_ref().is_none_or(|put| self.can_put(put))
                && txn.is_none()
        })
    }

    fn permits(&mut self, header: &Header, request: &Request) -> bool {
        if header.user.is_empty() || header.auth_revision < self.auth_revision {
            return false;
        }
        if header.user == ROOT {
            return true;
        }
        let Some(user) = self.tables.user(&header.user).filter(|_| self.knows_access) else { return false };
        if user.roles.iter().any(|role| role == ROOT) {
            return true;
        }

        let permitted = self.permitted.entry(user.name).or_insert_with(|| {
            let permissions =
                user.roles.iter().filter_map(|role| self.tables.role(role)).flat_map(|role| role.permissions);
            let mut ranges = Ranges::default();
            for permission in permissions.filter(|permission| permission.kind == Permission::READ_WRITE) {
                ranges.add(&permission.key, &permission.end);
            }
            ranges
        });
        let touched = touched(request);
        !touched.is_empty() && touched.into_iter().all(|(key, end)| permitted.covers(key, end))
    }
}

/// The ranges that a request compares, reads or writes.
fn touched(request: &Request) -> Vec<(&[u8], &[u8])> {
    let operations = || request.txn.iter().flat_map(|txn| txn.success.iter().chain(&txn.failure));
    let puts = request.put.iter().chain(operations().filter_map(|operation| operation.put.as_ref()));
    let ranges =
        operations().flat_map(|operation| operation.read.iter().chain(&operation.delete)).chain(&request.delete);
    let compared = request.txn.iter().flat_map(|txn| &txn.compare);

    let mut touched: Vec<(&[u8], &[u8])> = puts.map(|put| (put.key.as_slice(), &[][..])).collect();
    touched.extend(ranges.map(|range| (range.key.as_slice(), range.end.as_slice())));
    touched.extend(compared.map(|compare| (compare.key.as_slice(), compare.end.as_slice())));
    touched
}
