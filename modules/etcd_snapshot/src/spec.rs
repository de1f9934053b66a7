//! The documentation.

use ansible_protocol::{ModuleSpec, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    summary: "Saves, verifies and restores snapshots of an etcd cluster",
    description: &[
        "Saves the database of a member that serves and is in sync. The file gets its name only after it is complete, on disk, and verified with its SHA-256 and a check of every page.",
        "Verifies a file, and detects even a single changed bit, truncated files, files of another type, and copies of a member's database, which have no SHA-256.",
        "Restores a member's data directory from a file with the host's etcdutl. The new data is created and checked under a temporary name, and then replaces the old data in one step.",
    ],
    check_mode: Support::Full,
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
    examples: r#"
- name: Save a snapshot, and keep those of the last two weeks
  quorum.etcd.etcd_snapshot:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    dir: /var/backups/etcd
    cluster_name: main
    keep: 3
    keep_days: 14
    timeout: 600
  run_once: true
  register: saved

- name: Verify the snapshot
  quorum.etcd.etcd_snapshot:
    state: verified
    path: "{{ saved.snapshot.path }}"
  run_once: true

- name: Restore it as the data of one member of a new cluster; all its members need the same file
  quorum.etcd.etcd_snapshot:
    state: restored
    path: "{{ saved.snapshot.path }}"
    data_dir: /data/etcd-restored
    name: etcd-1
    initial_cluster: etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-3=https://10.10.10.12:2380
    initial_cluster_token: main-restored-20260103
    owner: etcd
    group: etcd
  run_once: true
"#,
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
        Ret::new("entries", "list", "Each C(key) with its C(size), C(mod_revision), whether it is C(leased), and on request its C(value). Bytes that cannot be printed are escaped.").when("state=listed"),
        Ret::new("differences", "list", "Each C(key) that differs, with the same fields in C(before) for O(path) and in C(after) for O(other). One is null if that file lacks the key.").when("state=compared"),
        Ret::new("deleted", "list", "The deleted older snapshots; in check mode, the predicted ones.")
            .when("state=saved"),
        Ret::new(
            "restored",
            "dict",
            "The restored member; in check mode, the predicted one. If it was restored before, C(revision) is the current one, and all values after the first four are null.",
        )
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
    ..etcd_snapshots::TABLE
};
