//! The Ansible module `etcd_auth`: a cluster's authentication, users, roles and permissions as desired state.

use ansible_protocol::{ModuleSpec, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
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
    check_mode: Support::Full,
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
    ..etcd_access::auth::TABLE
};
