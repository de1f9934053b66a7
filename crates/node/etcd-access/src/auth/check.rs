//! Checks users and roles without a cluster, so that a run can refuse them before it starts members.

use crate::auth::model::Current;
use crate::auth::plan;
use etcd_facts::Object;
use serde_json::Value;

/// The variables are `etcd_users` and `etcd_roles`.
const PREFIX: &str = "etcd_";

/// The problems that the module would report, without passwords.
#[derive(Debug, Default)]
pub struct Problems {
    /// On any cluster.
    pub always: Vec<String>,
    /// On a new one, which has no other users and roles.
    pub when_new: Vec<String>,
}

/// Checks values for the options `users` and `roles`, and those of `consumers` that may add users and roles.
#[must_use]
pub fn check(users: Value, roles: Value, consumers: Vec<Value>) -> Problems {
    let consumers: Vec<Value> = consumers.into_iter().filter(|one| crate::consumers::read(one).is_ok()).collect();
    let options = [("users", users), ("roles", roles), ("consumers", consumers.into())];
    let mut options: Object = options.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
    // It is required, and checked elsewhere. No message has this character.
    options.insert("login_password".into(), "\u{e000}".into());
    options.insert("login_user".into(), "root".into());
    let invalid = crate::auth::TABLE.problems(PREFIX, options.clone());
    let (params, masker) = crate::auth::TABLE.parameters::<crate::auth::Params>(options);
    let params = params.map_err(|failure| if invalid.is_empty() { vec![failure.msg] } else { invalid });
    match params.and_then(|params| params.desired(PREFIX)) {
        Ok(desired) => Problems {
            when_new: plan::plan(&Current::default(), &desired).err().unwrap_or_default(),
            always: Vec::new(),
        },
        Err(problems) => {
            Problems { always: problems.iter().map(|problem| masker.mask(problem)).collect(), when_new: Vec::new() }
        }
    }
}
