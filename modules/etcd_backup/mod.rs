//! The Ansible module `etcd_backup`: backups on a member's host, as the program `etcd-backup` takes and restores them.

/// Calls the library, and shapes the result.
pub(crate) mod run;

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_backup",
    version_added: "1.0.0",
    private: true,
    summary: "Backups of an etcd cluster on a member's host: taken, restored on trial, listed",
    description: &[
        "Uses what role P(quorum.etcd.etcd_backup#role) has set up on the host: the services C(etcd-backup) and C(etcd-drill), and their configuration.",
        "A service that has begun comes to its end, also where the run that started it is interrupted.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["taken", "drilled", "listed"])
            .required(),
        Opt::new("path", Kind::Path, &[include_str!("docs/path.txt")]),
        Opt::new("origin", Kind::Str, &["What to call O(path) in the result."]),
        Opt::new("copy_to", Kind::List(&Kind::Raw), &["Destinations that are to be installed, as in C(etcd_backup_copy_to). For O(state=taken) in check mode, which fails if the host does not reach one."]).default(Default::Strs(&[])),
        Opt::new("credentials", Kind::Str, &["Their C(etcd_backup_credentials), in JSON."]).no_log(),
        Opt::new("timeout", Kind::Int, &["Seconds that each of them has to answer."]).default(Default::Int(600)),
        Opt::new("config", Kind::Path, &["The configuration of the services."]).default(Default::Str("/etc/etcd/backup.json")),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::None,
    notes: &["To save a snapshot without any of that, there is M(quorum.etcd.etcd_snapshot)."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("message", "str", "What was done, and by which member.").when("O(state=taken) or O(state=drilled)"),
        Ret::new("snapshots", "dict", "What there is on the host.").when("O(state=listed)").contains(&[
            Ret::new("newest", "dict", "The newest snapshot that is whole, in the history of the member's data, or else of the last backup: C(path), C(size), C(sha256), C(revision), C(taken_at), C(cluster_id). Null where there is none."),
            Ret::new("damaged", "list", "What is wrong with those that are newer."),
            Ret::new("ahead", "list", "Files that were saved while the clock was ahead."),
            Ret::new("others", "list", "The newest snapshot of each other cluster with the same name, unverified.").contains(&[
                Ret::new("path", "str", "The file."),
                Ret::new("taken_at", "str", "When it was taken, in UTC."),
                Ret::new("cluster_id", "str", "The first eight digits of its cluster's id."),
            ]),
            Ret::new("held", "list", "The cluster ID of the member's data, and those that it was restored from."),
            Ret::new("last", "dict", "The cluster's last backup, on whichever host, as far as this one knows. Null where it knows of none."),
        ]),
    ],
};
