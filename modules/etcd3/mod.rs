//! The Ansible module `etcd3`: sets or deletes one key, for plays that use community.general.etcd3.

/// Connects, and writes the key.
pub(crate) mod run;

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd3",
    version_added: "1.1.0",
    private: false,
    summary: "Sets or deletes one key, for plays that use community.general.etcd3",
    description: &[
        "It has the options and the results of that module. For new plays, use M(quorum.etcd.etcd_kv).",
        "It fails if another client writes the key between its read and its write.",
    ],
    options: &[
        Opt::new("key", Kind::Str, &["The name of the key."]).required(),
        Opt::new("value", Kind::Raw, &["Its value, which is no list or dict. O(state=absent) ignores it."]),
        Opt::new("state", Kind::Str, &["Whether the key should exist."]).choices(&["present", "absent"]).required(),
        Opt::new("host", Kind::Str, &["The name or the address of a member."]).default(Default::Str("localhost")),
        Opt::new("port", Kind::Int, &["Its client port."]).default(Default::Int(2379)),
        Opt::new("user", Kind::Str, &["The etcd user to log in as, if the cluster requires one."]),
        Opt::new("password", Kind::Str, &["The password of O(user)."]).no_log(),
        Opt::new(
            "ca_cert",
            Kind::Path,
            &["The CA of the member's certificate. Without it, the connection has no TLS."],
        ),
        Opt::new("client_cert", Kind::Path, &["The certificate presented to the member. It needs O(ca_cert)."]),
        Opt::new("client_key", Kind::Path, &["The key of O(client_cert)."]),
        Opt::new("timeout", Kind::Int, &["Seconds for each request."]).default(Default::Int(60)),
    ],
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "present", &["value"]),
        Rule::RequiredTogether(&["client_cert", "client_key"]),
        Rule::RequiredTogether(&["user", "password"]),
    ],
    diff_mode: Support::None,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("key", "str", "The name of the key."),
        Ret::new("old_value", "str", "Its value before the task; the string V(None) if it did not exist."),
    ],
};
