//! The Ansible module `etcd_preflight`: measures whether a host is ready for etcd.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_preflight",
    version_added: "1.0.0",
    private: true,
    summary: "Measures whether a host is ready for etcd",
    description: &[
        "Measures the disks, the network to the other members, memory and limits. M(quorum.etcd.etcd_plan) compares the results with what etcd needs.",
        "Changes nothing. For at most half a second, it writes to a temporary file in each file system.",
        "Members may not exist yet. Therefore the module listens on their free ports while it runs, so run it on all hosts at the same time.",
    ],
    options: &[
        Opt::new("paths", Kind::List(&Kind::Path), &["The data directory, and the directory of the write-ahead log. They may not exist yet."])
            .required(),
        Opt::new("listen", Kind::List(&Kind::Str), &["The client URL and the peer URL of this host's member, with IP addresses."])
            .default(Default::Strs(&[])),
        Opt::new("peers", Kind::List(&Kind::Str), &["The client URLs and peer URLs of the other members, with IP addresses."])
            .default(Default::Strs(&[])),
        Opt::new("timeout", Kind::Int, &["Seconds to try the ports of the other members."]).default(Default::Int(3)),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::NotApplicable,
    notes: &["On a host whose member runs, the writes compete with it for half a second."],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new(
        "etcd",
        "dict",
        "The measurements. What could not be measured has the reason as C(unknown).",
    )
    .contains(&[
        Ret::new("disks", "list", "Each file system once: C(path), C(kind) such as V(ext4), C(free) bytes, and the microseconds that a synced write takes, C(p50) and C(p99)."),
        Ret::new("memory", "dict", "The memory that etcd can use, in bytes."),
        Ret::new("swap", "dict", "The swap space to which its memory may be moved, in bytes."),
        Ret::new("open_files", "dict", "How many files etcd can open."),
        Ret::new("mtu", "dict", "The MTU of the interface with the member's address."),
        Ret::new("clock", "int", "The time on the host, in seconds since 1970."),
        Ret::new("connections", "list", include_str!("docs/returned_connections.txt")),
    ])],
};
