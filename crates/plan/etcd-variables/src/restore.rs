//! The variables of role `etcd_restore`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType};

/// Role `etcd_recover` has it too.
pub(crate) const WORKERS: Variable = Variable::new(
    "etcd_kubernetes_workers",
    VariableType::List(&VariableType::Str),
    &["The groups or hosts of the inventory with the other nodes of Kubernetes. Their kubelets restart when its data goes back."],
)
.read(Read::Play);

const TIME: Variable = Variable::new(
    "etcd_restore_time",
    VariableType::Str,
    &[
        "The time to go back to with the recording, instead of C(etcd_snapshot); in UTC unless it has an offset.",
        "An age such as V(2m) counts back from the start of each run.",
        "Also for C(-t etcd_keys), C(-t etcd_fetch), C(-t etcd_drill) and a recovery.",
    ],
);

const REVISION: Variable = Variable::new(
    "etcd_restore_revision",
    VariableType::Int,
    &[
        "The same for a revision.",
        "C(-t etcd_keys) needs no recording for a revision that the cluster has not compacted yet.",
    ],
)
.values(Values::AtLeast(1));

const KEY: Variable = Variable::new(
    "etcd_restore_key",
    VariableType::Raw,
    &["With C(-t etcd_keys), exactly the key to put back, or a list of keys; with C(-t etcd_history), to show."],
)
.values(Values::Reader);

const OBJECT: Variable = Variable::new(
    "etcd_restore_object",
    VariableType::Str,
    &[
        "The same for one object of Kubernetes, such as V(configmap/web) or V(widgets.example.com/blue).",
        "It is in C(etcd_restore_namespace), or else cluster-scoped.",
    ],
);

const UNTIL: Variable = Variable::new(
    "etcd_restore_until",
    VariableType::Int,
    &[
        "With C(-t etcd_keys), the last revision whose changes are undone. A key that was written or deleted later stays as it is.",
"To find those that were deleted twice, the run reads a temporary snapshot in C(/var/tmp) of a member, and after a compaction the recording.",
        "The commands of C(-t etcd_history) set it to the end of their row.",
    ],
)
.values(Values::AtLeast(1));

const TIMELINE: Variable = Variable::new(
    "etcd_restore_timeline",
    VariableType::Str,
    &["The timeline of the recording to read, as C(-t etcd_list) shows it. By default the nearest suitable one."],
);

const HISTORY_SINCE: Variable = Variable::new(
    "etcd_history_since",
    VariableType::Str,
    &["With C(-t etcd_history), the start of the period: a time, or an age such as V(90m) or V(2d)."],
);

const HISTORY_UNTIL: Variable = Variable::new("etcd_history_until", VariableType::Str, &["The same for its end."]);

const HISTORY_LIMIT: Variable = Variable::new(
    "etcd_history_limit",
    VariableType::Int,
    &["With C(-t etcd_history), how many rows to show. By default 50 changes, or 10 deletions."],
)
.values(Values::AtLeast(1));

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_restore",
    summary: "Restores an etcd cluster from a snapshot",
    description: &["Restores all members of one cluster from the same snapshot, and proves that they form one cluster with its contents.", "The previous data is moved to another directory; the tag C(etcd_rollback) puts it back.", "The parameters of role C(etcd) apply too."],
    variables: &[
        Variable::new("etcd_snapshot", VariableType::Str, &[include_str!("../docs/etcd_snapshot.txt")]),
        Variable::new("etcd_snapshot_cluster_id", VariableType::Str, &[include_str!("../docs/etcd_snapshot_cluster_id.txt")]),
        Variable::new("etcd_safeguard", VariableType::Bool, &["Whether the host is protected. A run that would restore its cluster ends before it changes anything on any host."]).default(DefaultValue::Bool(false)),
        Variable::new("etcd_restore_bump", VariableType::Int, &[include_str!("../docs/etcd_restore_bump.txt")]).default(DefaultValue::Int(1_000_000_000)),
        Variable::new("etcd_restore_prefix", VariableType::Str, &[include_str!("../docs/etcd_restore_prefix.txt")]),
        Variable::new("etcd_restore_namespace", VariableType::Str, &["With C(-t etcd_keys), the namespace of Kubernetes to put back with its objects; with C(-t etcd_history), to show."]),
        KEY,
        OBJECT,
        UNTIL,
        TIME,
        REVISION,
        TIMELINE,
        HISTORY_SINCE,
        HISTORY_UNTIL,
        HISTORY_LIMIT,
        Variable::new("etcd_restore_overwrite", VariableType::Bool, &["With C(-t etcd_keys), whether keys that have another value now get the earlier one."]).default(DefaultValue::Bool(false)),
        Variable::new("etcd_restore_delete", VariableType::Bool, &["With C(-t etcd_keys), whether keys with the prefix that did not exist then are deleted."]).default(DefaultValue::Bool(false)),
        Variable::new("etcd_restore_show_values", VariableType::Bool, &["With C(-t etcd_keys) and C(-t etcd_history), whether the run shows values too, and objects of Kubernetes as YAML. They may be secrets."]).default(DefaultValue::Bool(false)),
        Variable::new("etcd_restore_dir", VariableType::Path, &["The directory on each host for the copy of the snapshot, which is deleted at the end."]).default(DefaultValue::Str("/var/lib/etcd-restore")),
        WORKERS,
    ],
};
