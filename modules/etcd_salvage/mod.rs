//! The Ansible module `etcd_salvage`: makes a snapshot from the damaged data of members.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_salvage",
    version_added: "1.2.0",
    private: false,
    summary: "Makes a snapshot from the damaged data of etcd members",
    description: &[
        "Takes the best state that the databases and logs of stopped members and their backups give, and says whether it is complete, consistent or partial.",
        "It only reads the data directories. The result is an ordinary snapshot, which M(quorum.etcd.etcd_snapshot) restores.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[
            "V(salvaged): writes the snapshot into the directory O(dest). It replaces earlier results for the same cluster ID.",
            "V(exported): writes the member's data and its newest backup to the file O(dest), for O(archives) on another host.",
        ])
        .choices(&["salvaged", "exported"])
        .default(Default::Str("salvaged")),
        Opt::new("data_dir", Kind::Path, &["The data directory of this host's member, which must not run."]).required(),
        Opt::new("wal_dir", Kind::Path, &["The directory of its write-ahead log, if it is not in O(data_dir)."]),
        Opt::new("host", Kind::Str, &["The name of this host in messages."]),
        Opt::new("dest", Kind::Path, &["Where to write. It needs room for the database and three times the log, and for what O(archives) contain."]).required(),
        Opt::new("archives", Kind::Dict, &["The files that O(state=exported) has written for the other members, by the names of their hosts. A complete result needs the logs of a majority."])
            .default(Default::EmptyDict),
        Opt::new("backup_dir", Kind::Path, &["The directory of this host's scheduled backups. The newest ones with the cluster's ID are used, and the last base of its recording."]),
        Opt::new("backups", Kind::Dict, &["Further plain snapshots of the cluster on this host, by their names in messages."])
            .default(Default::EmptyDict),
        Opt::new("binary", Kind::Str, &["The etcd executable that applies the log: the member's, or a newer one."]).default(Default::Str("etcd")),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::None,
    notes: &["In check mode, it reads nothing, and predicts a change.", "The scratch server listens on no port, and calls no member."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("etcd", "dict", "The C(path), the C(revision) and the C(members) of the snapshot, whether it C(is_complete), and the report in C(lines).").when("O(state=salvaged)"),
        Ret::new("salvage", "dict", "The report.").when("O(state=salvaged)").contains(&[
            Ret::new("verdict", "str", "V(complete), V(consistent) or V(partial)."),
            Ret::new("revision", "int", "The revision of the snapshot."),
            Ret::new("total_keys", "int", "The number of its keys."),
            Ret::new("base", "str", "What it was made from."),
            Ret::new("replayed", "int", "How many entries of the log were applied to that."),
            Ret::new("confirmed_by", "str", "Another base that gives the same; null without one."),
            Ret::new("missing", "list", "What is missing after the revision, or may be."),
            Ret::new("doubts", "dict", "For a partial one, the C(revisions) and C(keys) in doubt, C(deleted_keys_may_be_back), C(users_may_be_back) and further C(notes); otherwise null."),
            Ret::new("damage", "list", "The damage that was found, and the files that could not be used."),
        ]),
        Ret::new("size", "int", "The size of O(dest).").when("O(state=exported)"),
        Ret::new("sha256", "str", "Its SHA-256.").when("O(state=exported)"),
    ],
};
