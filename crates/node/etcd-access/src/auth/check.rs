//! Checks users and roles without a cluster, so that a run can refuse them before it starts members.

use crate::auth::model::Current;
use crate::auth::params::AuthRequest;
use crate::auth::plan;

/// Why users and roles would be refused.
#[derive(Debug, Default)]
pub struct AccountProblems {
    /// On any cluster.
    pub always: Vec<String>,
    /// On a new one, which has no other users and roles.
    pub when_new: Vec<String>,
}

/// Checks the users, roles and consumers. The messages name `users` and `roles` after the `prefix`.
#[must_use]
pub fn check(params: &AuthRequest, prefix: &'static str) -> AccountProblems {
    match params.desired(prefix) {
        Ok(desired) => AccountProblems {
            always: Vec::new(),
            when_new: plan::plan(&Current::default(), &desired).err().unwrap_or_default(),
        },
        Err(always) => AccountProblems { always, when_new: Vec::new() },
    }
}
