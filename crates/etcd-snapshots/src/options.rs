//! The options. Their table is here because other libraries take them too.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Rule};
use etcd_cluster::connection::CONNECTION;

const OPTIONS: &[Opt] = &[
    Opt::new(
        "state",
        Kind::Str,
        &[
            "With V(saved), the database of a member is saved to a file and verified.",
            "With V(verified), the file O(path) is verified. This needs no cluster.",
            "With V(listed), its keys are returned, and with V(compared), those that differ in the file O(other). This needs no cluster either, but memory for the values.",
            "With V(restored), the file O(path) is restored to the data directory of a member of a new cluster. Existing data is renamed. Nothing changes if the same member was already restored with the same O(initial_cluster) and O(initial_cluster_token).",
        ],
    )
    .choices(&["saved", "verified", "restored", "listed", "compared"])
    .default(Default::Str("saved")),
    Opt::new(
        "path",
        Kind::Path,
        &["The snapshot file. With O(state=saved), an existing snapshot is replaced, but no other file. With O(state=restored), it is on the member's host, and must be the same file for all members."],
    ),
    Opt::new(
        "dir",
        Kind::Path,
        &[
            "The directory for the snapshot. If it is missing, it is created with mode V(0700).",
            "The file name is C(PREFIX-CLUSTER-TIME-REVISION.db), with the time in UTC, such as V(etcd-main-20260102T030405Z-4711.db).",
        ],
    ),
    Opt::new("prefix", Kind::Str, &["The first part of file names in O(dir)."]).default(Default::Str("etcd")),
    Opt::new(
        "cluster_name",
        Kind::Str,
        &["The cluster's name in file names in O(dir). Defaults to its ID, which changes when the cluster is restored."],
    ),
    Opt::new(
        "from",
        Kind::Str,
        &[
            "With V(leader), the snapshot is taken from the leader.",
            "With V(follower), it is taken from a follower that serves and is in sync, to reduce the load on the leader.",
            "With V(first), it is taken from the member at the first of O(endpoints), if that serves and is in sync.",
        ],
    )
    .choices(&["leader", "follower", "first"])
    .default(Default::Str("leader")),
    Opt::new(
        "keep",
        Kind::Int,
        &[
            "How many snapshots to keep in O(dir), including the new one. Older ones are deleted after the new one is saved.",
            "Only files with the same O(prefix) and O(cluster_name) are counted and deleted.",
            "If O(keep_days) is set too, a file is deleted only when neither option keeps it. If neither is set, all are kept.",
            "Without O(cluster_name), names have the cluster's ID, and revisions decide which are older. Files with a revision above that of the new one are not counted and not deleted.",
            "With it, times decide. Files with a time in the future are not counted and not deleted, because they were named with a wrong clock.",
        ],
    ),
    Opt::new("keep_days", Kind::Int, &["For how many days to keep snapshots in O(dir), by the time in their names. Without O(keep), the last three are always kept."]),
    Opt::new("mode", Kind::Raw, &["The permissions of the file, as a quoted octal number. It contains password hashes."])
        .default(Default::Str("0600")),
    Opt::new(
        "without_hash",
        Kind::Bool,
        &[
            "With O(state=verified) and O(state=restored), also accept a copy of a member's C(member/snap/db). It has no SHA-256, so only its structure can be verified, and changed values are not detected.",
        ],
    )
    .default(Default::Bool(false)),
    Opt::new(
        "force",
        Kind::Bool,
        &[
            "With O(from=first), save the data of that member even if it does not serve or is not in sync, for example the last member of a cluster that has lost its quorum.",
        ],
    )
    .default(Default::Bool(false)),
    Opt::new("key_prefix", Kind::Str, &["With O(state=listed) and O(state=compared), only the keys that begin with this."]).default(Default::Str("")),
    Opt::new("other", Kind::Path, &["With O(state=compared), the later snapshot."]),
    Opt::new("show_values", Kind::Bool, &["With O(state=listed) and O(state=compared), whether to return values too. They may be secrets."]).default(Default::Bool(false)),
    Opt::new("data_dir", Kind::Path, &["The data directory to restore to. If it is a mount point, only its subdirectory C(member) is replaced."]),
    Opt::new("wal_dir", Kind::Path, &["The directory of the write-ahead log, if it is not in O(data_dir)."]),
    Opt::new("name", Kind::Str, &["The member's name in O(initial_cluster)."]),
    Opt::new(
        "initial_cluster",
        Kind::Str,
        &["All members of the new cluster with their peer URLs, in the format of C(initial-cluster) in etcd's configuration."],
    ),
    Opt::new(
        "initial_cluster_token",
        Kind::Str,
        &[
            "The token of the new cluster, like C(initial-cluster-token) in etcd's configuration. Use the same one for all members, and a new one for each restore. The token of the saved cluster is refused.",
        ],
    ),
    Opt::new(
        "bump_revision",
        Kind::Int,
        &[
            "By how much to raise revisions, so that clients never see a revision again with other data. Older revisions are marked as compacted, so that clients with a watch read everything again. V(0) disables both.",
            "Tools before 3.5.10 cannot do that. Revisions are then not raised, with a warning.",
        ],
    )
    .default(Default::Int(1_000_000_000)),
    Opt::new("owner", Kind::Str, &["The owner of the data, as a name or number. Defaults to the owner of O(data_dir), or the current user."]),
    Opt::new("group", Kind::Str, &["The group of the data, as a name or number."]),
    Opt::new(
        "rename_time",
        Kind::Str,
        &[
            "With O(state=restored), the time in the new name of existing data, such as V(20260102T030405Z). Defaults to the current time. Set it so that M(quorum.etcd.etcd_data) can find the data after an interrupted run.",
        ],
    )
    .aliases(&["aside_time"]),
    Opt::new(
        "predicted",
        Kind::List(&Kind::Dict),
        &[
            "In check mode with O(state=restored), the results of earlier tasks: of O(state=verified), for a file that would be copied to this host, and of M(quorum.etcd.etcd_service), which would stop the member.",
        ],
    )
    .default(Default::Strs(&[])),
    Opt::new(
        "tool",
        Kind::Path,
        &["The etcdutl, or an etcdctl up to 3.5, to restore with. By default, the one in the directory of O(binary) or in the usual directories."],
    ),
    Opt::new("binary", Kind::Str, &["The etcd executable that will run with the restored data. A name without a path is looked up in the member's unit, and then in the usual directories."])
        .default(Default::Str("etcd")),
    Opt::new(
        "restore_record",
        Kind::Path,
        &[
            "With O(state=restored), a JSON file on the host that has C(\"phase\": \"restoring\") and O(initial_cluster_token) as C(token) while this restore is in progress.",
            "If it has other values right before the data is replaced, another run has undone the restore, and the task fails.",
        ],
    )
    .aliases(&["note"]),
    Opt::new(
        "strict_check",
        Kind::Bool,
        &[
            "In check mode with O(state=restored), whether only the tasks in O(predicted) will change the host before the real run. A missing user O(owner) is then an error. Otherwise, an earlier task might create it.",
        ],
    )
    .aliases(&["rehearsal"])
    .default(Default::Bool(false)),
];

/// The options, with their rules.
pub const TABLE: ModuleSpec = ModuleSpec {
    name: "etcd_snapshot",
    options: OPTIONS,
    fragments: &[&CONNECTION],
    rules: &[
        Rule::MutuallyExclusive(&["path", "dir"]),
        Rule::RequiredIf("state", "verified", &["path"]),
        Rule::RequiredIf("state", "listed", &["path"]),
        Rule::RequiredIf("state", "compared", &["path", "other"]),
        Rule::RequiredIf(
            "state",
            "restored",
            &["path", "data_dir", "name", "initial_cluster", "initial_cluster_token"],
        ),
        Rule::RequiredOneOf(&["path", "dir"]),
        Rule::RequiredTogether(&["client_cert", "client_key"]),
        Rule::RequiredTogether(&["owner", "group"]),
    ],
    ..ModuleSpec::EMPTY
};
