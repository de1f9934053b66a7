//! The Ansible module `etcd_data`: removes or renames a member's data directory, after it has verified that this is
//! safe.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_data",
    version_added: "1.0.0",
    private: false,
    summary: "Removes or renames a member's data directory, if that is safe",
    description: &[
        "Removes or renames a member's data, if no process uses it, and if it belongs to O(member_id) and O(cluster_id), where they are set.",
        "The data is renamed in one step, and deleted under the new name, so an interruption never leaves an incomplete member. The next run finishes an interrupted deletion.",
        "It changes only files that etcd has written, and follows no symbolic links inside the data directory.",
    ],
    options: &[
        Opt::new("data_dir", Kind::Path, &["The member's data directory."]).default(Default::Str("/data/etcd")),
        Opt::new("wal_dir", Kind::Path, &["The directory of the write-ahead log, if it is not in O(data_dir)."]),
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["absent", "renamed", "restored"])
            .required(),
        Opt::new("member_id", Kind::Str, &["The ID of the member, in hexadecimal. The task fails if the data belongs to another member."]),
        Opt::new("cluster_id", Kind::Str, &["The ID of the cluster, in hexadecimal. The task fails if the data belongs to another cluster."]),
        Opt::new("rename_time", Kind::Str, &["With O(state=restored), the time in the name of the renamed data, such as V(20260102T030405Z)."]),
        Opt::new("unit", Kind::Str, &["The systemd unit that must not run."]).default(Default::Str("etcd")),
        Opt::new("force", Kind::Bool, &["Continue if it is unknown to which member the data belongs. Data that is in use, or belongs to another member or cluster, is still refused."])
            .default(Default::Bool(false)),
        Opt::new("predicted", Kind::List(&Kind::Dict), &["In check mode, the results of earlier M(quorum.etcd.etcd_service) tasks. If one of them would stop the member, its data counts as unused."])
            .default(Default::Strs(&[])),
    ],
    fragments: &[],
    rules: &[Rule::RequiredIf("state", "restored", &["rename_time"])],
    diff_mode: Support::Full,
    notes: &[
        "In check mode, a running unit only causes a warning, because an earlier task may stop it.",
        "This module does not check whether the member has left its cluster. Use M(quorum.etcd.etcd_info) for that.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new("data", "dict", "The data after the task.").contains(&[
        Ret::new("state", "str", "V(absent) if there was none, V(removed) if it was deleted, V(aside) if it was renamed, V(back) if it has its name back or never lost it."),
        Ret::new("member_id", "str", "The ID of its member; null if it is unknown, or there was no data."),
        Ret::new("cluster_id", "str", "The ID of its cluster; null if it is unknown, or there was no data."),
        Ret::new("moved_to", "str", "The new path of renamed data, otherwise null."),
        Ret::new("wal_moved_to", "str", "The new path of O(wal_dir); null if it was not renamed, or is in the data directory."),
    ])],
};
