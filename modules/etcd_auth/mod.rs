//! The Ansible module `etcd_auth`: a cluster's authentication, users, roles and permissions as desired state.

/// The option table.
mod options;

use crate::etcd_consumer;
use crate::fragments::CONNECTION;
use ansible_protocol::{ModuleSpec, Ret, Rule, Support};
use etcd_access::auth::{self, AccountProblems};
use etcd_facts::Object;
use serde_json::Value;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_auth",
    version_added: "1.0.0",
    private: false,
    summary: "Authentication, users, roles and permissions of an etcd cluster",
    description: &[
        "Manages authentication, users, roles and permissions of a cluster.",
        "To enable authentication, it first creates the user and the role root, enables authentication last, and then verifies that root can log in.",
        "If root can log in neither with O(root_password) nor with one of O(previous_passwords), the task fails and changes nothing.",
        "While members with etcd 3.4 and with a newer release run together, a task that would set a password fails and changes nothing, because those with 3.4 would store an empty one.",
        "Passwords are checked by logging in, which takes the cluster about 0.1 s each.",
    ],
    options: options::OPTIONS,
    fragments: &[&CONNECTION],
    rules: &[Rule::RequiredTogether(&["client_cert", "client_key"])],
    diff_mode: Support::Full,
    notes: &[
        "Run it once per cluster, on any host that can connect to one of its members.",
        "etcd can check passwords only while authentication is enabled. If it stays disabled, the passwords of existing users are not changed, with a warning; if it is being enabled, they are set.",
        "Disabling authentication requires root's password, like any other change while it is enabled.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("auth", "dict", "The state after the task; in check mode, the predicted state.").contains(&[
            Ret::new("enabled", "bool", "Whether authentication is enabled."),
            Ret::new("users", "list", "Each user's C(name) and C(roles)."),
            Ret::new("roles", "list", "Each role's C(name) and C(permissions), in the format of O(roles)."),
            Ret::new("consumers", "dict", "The name of the user of each of O(consumers). Missing if none has a user."),
        ]),
        Ret::new("actions", "list", "The changes, in order; in check mode, the predicted ones."),
    ],
};

/// The problems that the module would report for `etcd_users`, `etcd_roles` and `etcd_consumers`, without passwords. Invalid consumers
/// are skipped, because they have their own check.
pub(crate) fn check_variables(users: Vec<Value>, roles: Vec<Value>, mut consumers: Vec<Value>) -> AccountProblems {
    const PREFIX: &str = "etcd_";

    consumers.retain(|item| etcd_consumer::read(item).is_ok());
    let lists = [("users", users), ("roles", roles), ("consumers", consumers)];
    let mut options: Object = lists.into_iter().map(|(name, items)| (name.to_owned(), items.into())).collect();
    // It is required, and checked elsewhere. No message has this character.
    options.insert("login_password".into(), "\u{e000}".into());
    options.insert("login_user".into(), "root".into());

    let invalid = SPEC.problems(PREFIX, options.clone());
    let (params, masker) = SPEC.parameters(options);
    let mut problems = match params {
        Ok(params) => auth::check(&params, PREFIX),
        Err(failure) => {
            let always = if invalid.is_empty() { vec![failure.msg] } else { invalid };
            AccountProblems { always, when_new: Vec::new() }
        }
    };
    problems.always = problems.always.iter().map(|problem| masker.mask(problem)).collect();
    problems
}
