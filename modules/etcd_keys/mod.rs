//! The Ansible module `etcd_keys`: puts keys back into a running etcd cluster.

/// Calls the library, and shapes the result.
pub(crate) mod run;

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_keys",
    version_added: "1.0.0",
    private: false,
    summary: "Puts keys back into a running etcd cluster",
    description: &[
        "Compares the selected keys with those of a snapshot, or of an earlier revision, and creates the missing ones.",
        "A key is written only if no other client has written it since it was read. Keys that had or have a lease are never written.",
        "Nothing is written if the keys may take a database to its quota. A key that is larger than the members accept fails the task, after all others were written.",
    ],
    options: &[
        Opt::new("key", Kind::Raw, &["Exactly this key, or those of a list."]),
        Opt::new("prefix", Kind::Str, &["The start of the keys. With O(namespace), the C(--etcd-prefix) of the API server, by default C(/registry), or those of OpenShift."]),
        Opt::new("namespace", Kind::Str, &["A namespace of Kubernetes, to put back with its objects under all resources."]),
        Opt::new("object", Kind::Str, &["One object of Kubernetes, such as V(configmap/web). Without O(namespace), a cluster-scoped one."]),
        Opt::new("until_revision", Kind::Int, &[
            "Undo only the changes up to this revision. A key that was written or deleted later stays as it is.",
            "So does a missing key whose later history is compacted and not in O(recorded); the task then fails.",
        ]),
        Opt::new("until_path", Kind::Path, &["A snapshot of that revision, if the cluster has compacted it."]),
        Opt::new("recorded", Kind::List(&Kind::Dict), &["The C(changes) that M(quorum.etcd.etcd_storage) has found in the recording after that revision."])
            .default(Default::Strs(&[])),
        Opt::new("path", Kind::Path, &["The snapshot on the host to take them from."]),
        Opt::new("origin", Kind::Str, &["What to call O(path) in the result."]),
        Opt::new("same_history", Kind::Bool, &["Whether O(path) is refused unless it is a snapshot of this cluster, or of one that it was restored from."])
            .default(Default::Bool(false)),
        Opt::new(
            "revision",
            Kind::Int,
            &["The revision of the cluster to take them from, which it has not compacted yet."],
        ),
        Opt::new("overwrite", Kind::Bool, &["Whether keys that have another value now get the earlier one."])
            .default(Default::Bool(false)),
        Opt::new("delete", Kind::Bool, &["Whether keys that did not exist then are deleted."])
            .default(Default::Bool(false)),
        Opt::new("show_values", Kind::Bool, &["Whether RV(report) has values too. They may be secrets."])
            .default(Default::Bool(false)),
        Opt::new(
            "without_hash",
            Kind::Bool,
            &["Whether O(path) may be a copy of a member's database, which has no SHA-256."],
        )
        .default(Default::Bool(false)),
        Opt::new(
            "quota",
            Kind::Int,
            &["The C(quota-backend-bytes) of members whose metrics do not report it. 0 is etcd's default, 2 GiB."],
        )
        .default(Default::Int(0)),
    ],
    fragments: &[&CONNECTION],
    rules: &[
        Rule::MutuallyExclusive(&["path", "revision"]),
        Rule::RequiredOneOf(&["prefix", "namespace", "key", "object", "until_revision"]),
        Rule::RequiredOneOf(&["path", "revision"]),
        Rule::RequiredTogether(&["client_cert", "client_key"]),
    ],
    diff_mode: Support::None,
    notes: &[
        "Up to 100 keys are written at once, so clients may see a part of them. O(timeout) applies to each request.",
        "The keys get new revisions, and watchers see them as new writes.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("unavailable", "bool", "Always true. No key was written.").when("the cluster does not have O(revision)"),
        Ret::new("report", "list", "Lines with the number of keys of each kind, and the first 50 of them. For O(namespace), notes on what the keys do not bring back."),
        Ret::new("differences", "dict", include_str!("docs/returned_differences.txt")),
    ],
};
