//! Whether users have the roles, and roles the permissions, that the log has last granted or revoked. An older page often
//! has the same names.

use super::admission::ROOT;
use crate::request::{Request, UserRole};
use crate::tables::{Permission, ROLES, Tables, USERS};
use std::collections::HashSet;

/// Takes requests backwards, and compares the last one about each user and role with the database.
#[derive(Debug, Default)]
pub(super) struct Grants {
    /// The users and roles that have a later request, by bucket and name.
    changed: HashSet<(&'static str, Vec<u8>)>,
    /// Roles that were added or deleted later, so that they may not have existed.
    replaced: HashSet<Vec<u8>>,
}

impl Grants {
    /// Returns the bucket and the name of a user or role that the database has otherwise. `is_carried_out` says that etcd has
    /// certainly admitted the request, and that the database has applied it.
    pub(super) fn note(
        &mut self,
        request: &Request,
        is_carried_out: bool,
        tables: &Tables,
    ) -> Option<(&'static str, Vec<u8>)> {
        self.replaced.extend(request.role_add.iter().chain(&request.role_delete).map(|role| role.name.clone()));
        let user = request.changed_user().map(|name| (USERS, name.to_vec()));
        let name = user.or_else(|| request.changed_role().map(|name| (ROLES, name.to_vec())))?;

        (self.changed.insert(name.clone()) && is_carried_out && self.is_contradicted(request, tables)).then_some(name)
    }

    fn is_contradicted(&self, request: &Request, tables: &Tables) -> bool {
        let has_role = |change: &UserRole| tables.user(&change.user).map(|user| user.roles.contains(&change.role));
        let permissions = |role: &[u8]| tables.role(role).map(|role| role.permissions);

        if let Some(grant) = &request.user_grant_role {
            let has_existed = tables.role(&grant.role).is_some() && !self.replaced.contains(&grant.role);
            (grant.role == ROOT || has_existed) && has_role(grant) == Some(false)
        } else if let Some(revoke) = &request.user_revoke_role {
            // While authentication is on, root keeps its role.
            (revoke.user != ROOT || revoke.role != ROOT) && has_role(revoke) == Some(true)
        } else if let Some(grant) = &request.role_grant_permission {
            let granted = grant.permission.as_ref().filter(|permission| is_valid(permission));
            granted.zip(permissions(&grant.role)).is_some_and(|(granted, all)| !all.contains(granted))
        } else if let Some(revoke) = &request.role_revoke_permission {
            let is_revoked = |found: &Permission| found.key == revoke.key && found.end == revoke.end;
            permissions(&revoke.role).is_some_and(|all| all.iter().any(is_revoked))
        } else {
            false
        }
    }
}

/// Later releases refuse a permission for an empty range.
fn is_valid(Permission { key, end, .. }: &Permission) -> bool {
    !key.is_empty() && (end.is_empty() || key < end || end == &[0])
}
