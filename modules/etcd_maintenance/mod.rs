//! The Ansible module `etcd_maintenance`: compacts a cluster, defragments its members one by one, and disarms alarms.

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_maintenance",
    version_added: "1.0.0",
    private: false,
    summary: "Compacts an etcd cluster, defragments its members one by one, and disarms alarms",
    description: &[include_str!("docs/description.txt")],
    options: &[
        Opt::new("compact", Kind::Bool, &[include_str!("docs/compact.txt")])
            .default(Default::Bool(false)),
        Opt::new("defragment", Kind::Bool, &["Release unused space of the databases to the file system."])
            .default(Default::Bool(false)),
        Opt::new(
            "unused_above",
            Kind::Int,
            &["Defragment a member only if more than this percentage of its database is unused."],
        )
        .default(Default::Int(10)),
        Opt::new("unused_bytes", Kind::Int, &["The same in bytes: this many must be unused too."])
            .default(Default::Int(0)),
        Opt::new("only_local", Kind::Bool, &["For timers: defragment only the member on this host, which O(config_file) describes, and not if it is the only voter.", "It waits for a running backup, for up to half of O(timeout)."])
            .default(Default::Bool(false)),
        Opt::new("space", Kind::Dict, &[include_str!("docs/space.txt")])
            .default(Default::EmptyDict),
        Opt::new(
            "config_file",
            Kind::Path,
            &["The configuration file of the member on this host, if there is one. It names the disk to check."],
        )
        .default(Default::Str(etcd_local::space::CONFIG_FILE)),
        Opt::new(
            "disarm",
            Kind::List(&Kind::Str),
            &["The alarms to disarm. Disarm C(CORRUPT) only after the damaged members are replaced."],
        )
        .choices(&["NOSPACE", "CORRUPT"])
        .default(Default::Strs(&[])),
        Opt::new(
            "quota",
            Kind::Int,
            &["The C(quota-backend-bytes) of members whose metrics do not report it. 0 is etcd's default, 2 GiB."],
        )
        .default(Default::Int(0)),
        Opt::new(
            "leader",
            Kind::Str,
            &["The ID of the member that becomes the leader. Without it, the leader stays the same."],
        )
        .default(Default::Str("")),
        Opt::new("metrics_dir", Kind::Path, &[include_str!("docs/metrics_dir.txt")]),
        Opt::new("cluster", Kind::Str, &["The label C(cluster) of these metrics."]).default(Default::Str("etcd")),
        Opt::new("member", Kind::Str, &["The label C(member) of these metrics."]).default(Default::Str("")),
    ],
    fragments: &[&CONNECTION],
    rules: &[Rule::RequiredTogether(&["client_cert", "client_key"])],
    diff_mode: Support::NotApplicable,
    notes: &[
        "Defragmentation takes about 4 s per GB. Set O(timeout) accordingly, because a defragmentation is never retried.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new(
            "actions",
            "list",
            "The completed operations: V(compacted), V(defragmented), V(disarmed), V(moved_leader).",
        ),
        Ret::new(
            "members",
            "list",
            "The defragmented members: C(id), C(name), and the size of the database in bytes, C(before) and C(after).",
        ),
        Ret::new("revision", "int", "The compacted revision; null if nothing was compacted."),
        Ret::new("disarmed", "list", "The disarmed alarms: C(alarm) and C(member_id)."),
    ],
};
