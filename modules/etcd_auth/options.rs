//! The options of `etcd_auth`.

use crate::etcd_consumer::CONSUMER;
use ansible_protocol::{Default, Kind, Opt};

const PRESENCE: Opt = Opt::new("state", Kind::Str, &["Whether it should exist."])
    .choices(&["present", "absent"])
    .default(Default::Str("present"));

const USER: &[Opt] = &[
    Opt::new("name", Kind::Str, &["The user's name. V(root) always exists; see O(root_password)."]).required(),
    Opt::new("password", Kind::Str, &[include_str!("docs/password.txt")]).no_log(),
    Opt::new(
        "no_password",
        Kind::Bool,
        &["The user has no password, and is identified by the common name of its certificate."],
    )
    .default(Default::Bool(false)),
    Opt::new(
        "roles",
        Kind::List(&Kind::Str),
        &["Roles to grant, in addition to existing ones; see O(purge_grants). They must exist, or be in O(roles)."],
    ),
    PRESENCE,
];

const PERMISSION: &[Opt] = &[
    Opt::new("permission", Kind::Str, &["The kind of access."]).choices(&["read", "write", "readwrite"]).required(),
    Opt::new("key", Kind::Str, &["The key, the prefix, or the first key of the range."]).default(Default::Str("")),
    Opt::new(
        "range_end",
        Kind::Str,
        &[
            "The end of the range, which is not part of it. A single zero byte means all keys from O(roles[].permissions[].key) on.",
        ],
    ),
    Opt::new("prefix", Kind::Bool, &["Whether the key is a prefix. An empty prefix means all keys."])
        .default(Default::Bool(false)),
];

const ROLE: &[Opt] = &[
    Opt::new("name", Kind::Str, &["The role's name. V(root) always exists, and has all permissions."]).required(),
    Opt::new(
        "permissions",
        Kind::List(&Kind::Dict),
        &["Permissions to grant, in addition to existing ones; see O(purge_permissions)."],
    )
    .default(Default::Strs(&[]))
    .suboptions(PERMISSION),
    PRESENCE,
];

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("enabled", Kind::Bool, &["Whether authentication is enabled."]).default(Default::Bool(true)),
    Opt::new("root_password", Kind::Str, &[include_str!("docs/root_password.txt")])
        .no_log(),
    Opt::new(
        "previous_passwords",
        Kind::List(&Kind::Str),
        &["Passwords that root may still have. If one of them works, it is replaced with O(root_password)."],
    )
    .default(Default::Strs(&[]))
    .no_log(),
    Opt::new("users", Kind::List(&Kind::Dict), &["Users other than root."])
        .default(Default::Strs(&[]))
        .suboptions(USER),
    Opt::new("roles", Kind::List(&Kind::Dict), &["Roles other than root."])
        .default(Default::Strs(&[]))
        .suboptions(ROLE),
    Opt::new("consumers", Kind::List(&Kind::Dict), &["Applications as in O(quorum.etcd.etcd_consumer#module:consumer). Each gets a user and a role with its name."])
        .suboptions(&CONSUMER)
        .hidden(),
    Opt::new("retire", Kind::Bool, &["Only delete the users of old passwords of O(consumers), and the users and roles of those that should have none. O(users) and O(roles) stay as they are."])
        .default(Default::Bool(false))
        .hidden(),
    Opt::new("if_enabled", Kind::Bool, &["Change nothing while authentication is disabled."])
        .default(Default::Bool(false)),
    Opt::new("numbered_users", Kind::Bool, &[include_str!("docs/numbered_users.txt")])
        .default(Default::Bool(true)),
    Opt::new("exact", Kind::Bool, &["The listed users and roles have nothing but what is listed. It implies O(purge_grants) and O(purge_permissions), and a user without O(users[].roles) has no roles."])
        .default(Default::Bool(false)),
    Opt::new("repair", Kind::Bool, &[
        "If authentication is enabled, only check the passwords of root and O(users) on each member, and set those again that differ between the members or are empty on one.",
        "If the cluster has members with etcd 3.4, one of them receives the passwords, so that all releases store them.",
    ])
    .default(Default::Bool(false)),
    Opt::new("purge_users", Kind::Bool, &["Delete users that are not in O(users), except root and O(login_user)."])
        .default(Default::Bool(false)),
    Opt::new("purge_roles", Kind::Bool, &["Delete roles that neither O(roles) nor O(users) names, except root."])
        .default(Default::Bool(false)),
    Opt::new(
        "purge_grants",
        Kind::Bool,
        &["Revoke from each of O(users) the roles that its O(users[].roles) does not list."],
    )
    .default(Default::Bool(false)),
    Opt::new("purge_permissions", Kind::Bool, &["Revoke from each of O(roles) the permissions that are not listed."])
        .default(Default::Bool(false)),
    Opt::new(
        "predicted_new",
        Kind::Bool,
        &["In check mode, whether an earlier task would have created the cluster, so that there is none to query yet."],
    )
    .default(Default::Bool(false)),
    Opt::new("record", Kind::Path, &[include_str!("docs/record.txt")]),
];
