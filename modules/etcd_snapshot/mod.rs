//! The Ansible module `etcd_snapshot`: saves, verifies, restores and expires snapshots of a cluster.

/// The states that read keys.
mod keys;
/// Calls the library, and shapes the result.
pub(crate) mod run;

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

const OPTIONS: &[Opt] = &[
    Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
        .choices(&["saved", "replayed", "verified", "restored", "listed", "compared"])
        .default(Default::Str("saved")),
    Opt::new("path", Kind::Path, &[include_str!("docs/path.txt")]),
    Opt::new("dir", Kind::Path, &[include_str!("docs/dir.txt")]),
    Opt::new("prefix", Kind::Str, &["The first part of file names in O(dir)."]).default(Default::Str("etcd")),
    Opt::new(
        "cluster_name",
        Kind::Str,
        &["The cluster's name in file names in O(dir). Defaults to its ID, which changes when the cluster is restored."],
    ),
    Opt::new("from", Kind::Str, &[include_str!("docs/from.txt")])
        .choices(&["leader", "follower", "first"])
        .default(Default::Str("leader")),
    Opt::new("keep", Kind::Int, &[include_str!("docs/keep.txt")]),
    Opt::new("keep_days", Kind::Int, &["For how many days to keep snapshots in O(dir), by the time in their names. Without O(keep), the last three are always kept."]),
    Opt::new("mode", Kind::Raw, &["The permissions of the file, as a quoted octal number. It contains password hashes."])
        .default(Default::Str("0600")),
    Opt::new("without_hash", Kind::Bool, &[include_str!("docs/without_hash.txt")])
        .default(Default::Bool(false)),
    Opt::new("force", Kind::Bool, &[include_str!("docs/force.txt")])
        .default(Default::Bool(false)),
    Opt::new("key_prefix", Kind::Str, &["With O(state=listed) and O(state=compared), only the keys that begin with this."]).default(Default::Str("")),
    Opt::new("other", Kind::Path, &["With O(state=compared), the later snapshot."]),
    Opt::new("show_values", Kind::Bool, &["With O(state=listed) and O(state=compared), whether to return values too. They may be secrets."]).default(Default::Bool(false)),
    Opt::new("data_dir", Kind::Path, &["The data directory to restore to. If it is a mount point, only its subdirectory C(member) is replaced.", "With O(state=replayed), the data directory to save."]),
    Opt::new("wal_dir", Kind::Path, &["The directory of the write-ahead log, if it is not in O(data_dir)."]),
    Opt::new("name", Kind::Str, &["The member's name in O(initial_cluster)."]),
    Opt::new(
        "initial_cluster",
        Kind::Str,
        &["All members of the new cluster with their peer URLs, in the format of C(initial-cluster) in etcd's configuration."],
    ),
    Opt::new("initial_cluster_token", Kind::Str, &[include_str!("docs/initial_cluster_token.txt")]),
    Opt::new("bump_revision", Kind::Int, &[include_str!("docs/bump_revision.txt")])
        .default(Default::Int(1_000_000_000)),
    Opt::new("owner", Kind::Str, &["The owner of the data, as a name or number. Defaults to the owner of O(data_dir), or the current user."]),
    Opt::new("group", Kind::Str, &["The group of the data, as a name or number."]),
    Opt::new("rename_time", Kind::Str, &[include_str!("docs/rename_time.txt")]),
    Opt::new("predicted", Kind::List(&Kind::Dict), &[include_str!("docs/predicted.txt")])
        .default(Default::Strs(&[])),
    Opt::new(
        "tool",
        Kind::Path,
        &["The etcdutl, or an etcdctl up to 3.5, to restore with. By default, the one in the directory of O(binary) or in the usual directories."],
    ),
    Opt::new("binary", Kind::Str, &["The etcd executable that will run with the restored data. A name without a path is looked up in the member's unit, and then in the usual directories."])
        .default(Default::Str("etcd")),
    Opt::new("restore_record", Kind::Path, &[include_str!("docs/restore_record.txt")]),
    Opt::new("strict_check", Kind::Bool, &[include_str!("docs/strict_check.txt")])
        .default(Default::Bool(false)),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_snapshot",
    version_added: "1.0.0",
    private: false,
    summary: "Saves, verifies and restores snapshots of an etcd cluster",
    description: &[
        "Saves the database of a member that serves and is in sync. The file gets its name only after it is complete, on disk, and verified with its SHA-256 and a check of every page.",
        "Verifies a file, and detects even a single changed bit, truncated files, files of another type, and copies of a member's database, which have no SHA-256.",
        "Restores a member's data directory from a file with the host's etcdutl. The new data is created and checked under a temporary name, and then replaces the old data in one step.",
    ],
    options: OPTIONS,
    fragments: &[&CONNECTION],
    rules: &[
        Rule::MutuallyExclusive(&["path", "dir"]),
        Rule::RequiredIf("state", "replayed", &["dir", "data_dir"]),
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
    diff_mode: Support::Full,
    notes: &[
        "Each run with O(state=saved) saves a new snapshot, and therefore reports a change.",
        "If authentication is enabled, saving a snapshot requires a user with the role root.",
        "With O(state=saved), O(timeout) applies to the whole operation: increase it for large databases.",
        "Interrupted runs leave files named C(.NAME.quorum-XXXXXX.part) or C(.NAME.quorum-restore-PID-COUNT). The next run in the same directory deletes them.",
        "A restored cluster has the saved users, roles and passwords, and authentication is enabled if it was.",
        "O(state=restored) refuses to replace data that is in use. It does not start etcd: start all members after all are restored.",
        "In check mode with O(state=restored), data in use only causes a warning, because an earlier task may stop etcd.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("snapshot", "dict", "The snapshot; in check mode, the predicted values that are known.")
            .contains(&[
                Ret::new("path", "str", "The file."),
                Ret::new("size", "int", "Its size in bytes; approximate in check mode."),
                Ret::new("sha256", "str", "The SHA-256 of the file, in the format of C(sha256sum)."),
                Ret::new("revision", "int", "Its revision."),
                Ret::new("total_keys", "int", "The number of keys at that revision."),
                Ret::new(
                    "cluster_version",
                    "str",
                    "The cluster version, such as V(3.6.0); null if the cluster had none yet.",
                ),
                Ret::new("auth", "bool", "Whether authentication is enabled in it.")
                    .when("state=verified and state=restored"),
                Ret::new("users", "list", "The names of its users.").when("state=verified and state=restored"),
                Ret::new("roles", "list", "The names of its roles.").when("state=verified and state=restored"),
                Ret::new("alarms", "list", "The active alarms of the saved cluster, such as V(NOSPACE). A restored cluster has them too.")
                    .when("state=verified and state=restored"),
                Ret::new("members", "list", "The members of the saved cluster.")
                    .when("state=verified and state=restored")
                    .contains(&[
                        Ret::new("id", "str", "The member's ID."),
                        Ret::new("name", "str", "Its name; empty if it had never started."),
                        Ret::new("peer_urls", "list", "Its peer URLs."),
                    ]),
                Ret::new("sealed", "bool", "Whether the file ends with the SHA-256 of its database.")
                    .when("state=verified and state=restored"),
                Ret::new("history", "list", "The first eight digits of the cluster IDs that scheduled backups have recorded in its keys, the latest first.")
                    .when("state=verified, and there are any"),
                Ret::new("cluster_id", "str", "The cluster's ID.").when("state=saved"),
                Ret::new("member", "str", "The name of the member that it was saved from.").when("state=saved"),
                Ret::new("member_id", "str", "That member's ID.").when("state=saved"),
                Ret::new("version", "str", "That member's version, such as V(3.6.14).").when("state=saved"),
                Ret::new("taken_at", "str", "When it was saved, in UTC.").when("state=saved"),
                Ret::new("duration_seconds", "float", "How long saving took.")
                    .when("state=saved and not in check mode"),
            ]),
        Ret::new("applied_index", "int", "The last entry of the log that the snapshot has; null if it does not say.").when("state=verified"),
        Ret::new("entries", "list", "Each C(key) with its C(size), C(mod_revision), whether it is C(leased), and on request its C(value). Bytes that cannot be printed are escaped.").when("state=listed"),
        Ret::new("differences", "list", "Each C(key) that differs, with the same fields in C(before) for O(path) and in C(after) for O(other). One is null if that file lacks the key.").when("state=compared"),
        Ret::new("deleted", "list", "The deleted older snapshots; in check mode, the predicted ones.")
            .when("state=saved"),
        Ret::new("restored", "dict", include_str!("docs/returned_restored.txt"))
        .contains(&[
            Ret::new("data_dir", "str", "Its data directory."),
            Ret::new("wal_dir", "str", "The directory of its write-ahead log; null if that is in the data directory."),
            Ret::new("member_id", "str", "Its ID."),
            Ret::new("cluster_id", "str", "The new cluster's ID."),
            Ret::new("revision", "int", "The first revision of the new cluster."),
            Ret::new("bumped_by", "int", "By how much revisions were raised."),
            Ret::new("marked_compacted", "bool", "Whether older revisions were marked as compacted."),
            Ret::new("aside", "str", "The new path of the previous data; null if there was none."),
            Ret::new("wal_aside", "str", "The new path of the previous write-ahead log; null if there was none, or it is in the data directory."),
            Ret::new("tool", "str", "The tool that restored it."),
            Ret::new("tool_version", "str", "Its version, such as V(3.6.14)."),
            Ret::new("duration_seconds", "float", "How long restoring took; null in check mode."),
        ])
        .when("state=restored"),
    ],
};
