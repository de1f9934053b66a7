//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};
use etcd_cluster::connection::CONNECTION;

const PRESENCE: Opt = Opt::new("state", Kind::Str, &["Whether it should exist."])
    .choices(&["present", "absent"])
    .default(Default::Str("present"));

const USER: &[Opt] = &[
    Opt::new("name", Kind::Str, &["The user's name. V(root) always exists; see O(root_password)."]).required(),
    Opt::new(
        "password",
        Kind::Str,
        &[
            "The password. It is not set again if the user can already log in with it, so existing tokens stay valid.",
            "If omitted, an existing user keeps its password.",
        ],
    )
    .no_log(),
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

const OPTIONS: &[Opt] = &[
    Opt::new("enabled", Kind::Bool, &["Whether authentication is enabled."]).default(Default::Bool(true)),
    Opt::new(
        "root_password",
        Kind::Str,
        &["The password of root. Defaults to O(login_password), unless O(login_user) is another user."],
    )
    .no_log(),
    Opt::new(
        "previous_passwords",
        Kind::List(&Kind::Str),
        &["Passwords that root may still have. If one of them works, it is replaced with O(root_password)."],
    )
    .aliases(&["previous_password"])
    .default(Default::Strs(&[]))
    .no_log(),
    Opt::new("users", Kind::List(&Kind::Dict), &["Users other than root."])
        .default(Default::Strs(&[]))
        .suboptions(USER),
    Opt::new("roles", Kind::List(&Kind::Dict), &["Roles other than root."])
        .default(Default::Strs(&[]))
        .suboptions(ROLE),
    Opt::new("consumers", Kind::List(&Kind::Dict), &["Applications as in O(quorum.etcd.etcd_consumer#module:consumer). Each gets a user and a role with its name."])
        .suboptions(&etcd_consumer::CONSUMER)
        .hidden(),
    Opt::new("retire", Kind::Bool, &["Only delete the users of old passwords of O(consumers), and the users and roles of those that should have none. O(users) and O(roles) stay as they are."])
        .default(Default::Bool(false))
        .hidden(),
    Opt::new("numbered_users", Kind::Bool, &["Give the user for a new password of one of O(consumers) the next number, instead of four digits that help to guess the password. RV(auth.consumers) has the names, for O(quorum.etcd.etcd_consumer#module:username)."])
        .default(Default::Bool(false)),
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
    Opt::new(
        "record",
        Kind::Path,
        &[
            "A file on the host, readable only by root, that records the state a run found. Later runs skip the check of each user and role, until the options or the cluster's users, roles or permissions change.",
            "Has no effect before etcd 3.5.",
        ],
    ),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_auth",
    summary: "Authentication, users, roles and permissions of an etcd cluster",
    description: &[
        "Manages authentication, users, roles and permissions of a cluster.",
        "To enable authentication, it first creates the user and the role root, enables authentication last, and then verifies that root can log in.",
        "If root can log in neither with O(root_password) nor with one of O(previous_passwords), the task fails and changes nothing.",
        "While members with etcd 3.4 and with a newer release run together, a task that would set a password fails and changes nothing, because those with 3.4 would store an empty one.",
        "Passwords are checked by logging in, which takes the cluster about 0.1 s each.",
    ],
    options: OPTIONS,
    fragments: &[&CONNECTION],
    rules: &[Rule::RequiredTogether(&["client_cert", "client_key"])],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &[
        "Run it once per cluster, on any host that can connect to one of its members.",
        "etcd can check passwords only while authentication is enabled. If it stays disabled, the passwords of existing users are not changed, with a warning; if it is being enabled, they are set.",
        "Disabling authentication requires root's password, like any other change while it is enabled.",
    ],
    examples: r#"
- name: Enable authentication, and give an application access to its own keys
  quorum.etcd.etcd_auth:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    root_password: "{{ etcd_root_password }}"
    roles:
      - name: pg-meta
        permissions:
          - { permission: readwrite, key: /pg/pg-meta/, prefix: true }
    users:
      - name: pg-meta
        password: "{{ pg_meta_etcd_password }}"
        roles: [pg-meta]
  run_once: true

- name: Change the password of root
  quorum.etcd.etcd_auth:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    root_password: "{{ new_password }}"
    previous_passwords: ["{{ etcd_root_password }}"]
  run_once: true

- name: Give the new password to the timers and etcdctl of each member
  quorum.etcd.etcd_conf:
    files:
      - path: /etc/etcd/etcd.pass
        content: "{{ new_password }}"
        group: etcd
        mode: '0640'
        sensitive: true
"#,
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
