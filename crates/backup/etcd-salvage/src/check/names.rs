//! Whether the leases, users and roles of a database are those that the log has left.

use super::grants::Grants;
use crate::request::Request;
use crate::tables::{LEASES, ROLES, Tables, USERS};
use etcd_facts::key_names::shown;
use std::collections::HashSet;

/// Takes requests backwards, so the first one that is about something decides. Each entry that the log has lost since then
/// explains one difference.
#[derive(Debug, Default)]
pub(super) struct Names {
    /// The entries that a later request adds or removes, by bucket and name.
    decided: HashSet<(&'static str, Vec<u8>)>,
    grants: Grants,
    /// How many lost entries are left to explain a difference in the leases, and in the users and roles.
    lost_for_leases: u64,
    lost_for_access: u64,
    /// The differences that none explains, each with its bucket.
    pub(super) wrong: Vec<(&'static str, String)>,
}

impl Names {
    /// etcd 3.4 saves the applied index only with some requests, so the database may have the results of later ones.
    pub(super) fn note_later(&mut self, request: &Request, tables: &Tables) {
        self.decided.extend(names(request).map(|(name, _)| name));
        self.grants.note(request, false, tables);
    }

    pub(super) fn note_lost(&mut self, entries: u64) {
        self.lost_for_leases = self.lost_for_leases.saturating_add(entries);
        self.lost_for_access = self.lost_for_access.saturating_add(entries);
    }

    pub(super) fn note(&mut self, request: &Request, is_admitted: bool, tables: &Tables) {
        // Each change of a user or role makes a revision of the authentication.
        let then = request.header.as_ref().map(|header| header.auth_revision).filter(|revision| *revision > 0);
        if let Some(changes) = then.and_then(|then| tables.auth_revision().checked_sub(then)) {
            self.lost_for_access = self.lost_for_access.min(changes);
        }

        for ((bucket, name), exists) in names(request) {
            let is_last = self.decided.insert((bucket, name.clone()));
            if is_last && is_admitted && exists != tables.get(bucket).contains_key(&name) {
                self.differs(bucket, &name, "is not as the log has left it");
            }
        }
        if let Some((bucket, name)) = self.grants.note(request, is_admitted, tables) {
            self.differs(bucket, &name, "lacks the last grant or revocation in the log");
        }
    }

    fn differs(&mut self, bucket: &'static str, name: &[u8], how: &str) {
        let lost = if bucket == LEASES { &mut self.lost_for_leases } else { &mut self.lost_for_access };
        if *lost > 0 {
            *lost -= 1;
            return;
        }

        let id = name.first_chunk().filter(|_| bucket == LEASES);
        let name = id.map_or_else(|| shown(name), |id| format!("{:x}", u64::from_be_bytes(*id)));
        self.wrong.push((bucket, format!("{name} {how}")));
    }
}

/// The lease, user or role that a request adds or removes, and whether it exists afterwards.
fn names(request: &Request) -> impl Iterator<Item = ((&'static str, Vec<u8>), bool)> {
    let granted = request.lease_grant.as_ref().map(|grant| (grant.id, true));
    let revoked = request.lease_revoke.as_ref().map(|revoke| (revoke.id, false));
    let lease = granted.or(revoked).map(|(id, exists)| ((LEASES, id.to_be_bytes().to_vec()), exists));

    let of_access = [
        (USERS, &request.user_add, true),
        (USERS, &request.user_delete, false),
        (ROLES, &request.role_add, true),
        (ROLES, &request.role_delete, false),
    ];
    let of_access = of_access.into_iter().filter_map(|(bucket, named, exists)| {
        // etcd refuses an empty name, and keeps root while authentication is on.
        let name = named.as_ref().map(|named| &named.name).filter(|name| !name.is_empty() && *name != b"root")?;
        Some(((bucket, name.clone()), exists))
    });
    lease.into_iter().chain(of_access)
}
