//! The variables of role `etcd_restore`.

use crate::{Read, Role, Values, Variable};
use ansible_protocol::{Default, Kind};

/// Role `etcd_recover` has it too.
pub(crate) const WORKERS: Variable = Variable::new(
    "etcd_kubernetes_workers",
    Kind::List(&Kind::Str),
    &["The groups or hosts of the inventory with the other nodes of Kubernetes. Their kubelets restart when its data goes back."],
)
.read(Read::Play);

pub(crate) const ROLE: Role = Role {
    name: "etcd_restore",
    summary: "Restores an etcd cluster from a snapshot",
    description: &["Restores all members of one cluster from the same snapshot, and proves that they form one cluster with its contents.", "The previous data is moved to another directory; the tag C(etcd_rollback) puts it back.", "The parameters of role C(etcd) apply too."],
    variables: &[
        Variable::new("etcd_snapshot", Kind::Str, &["The snapshot, also for C(-t etcd_fetch), C(-t etcd_drill) and C(-t etcd_usage): V(latest), a time in UTC, s3://BUCKET/KEY, FILE on the controller, or HOST:/FILE on a host of the inventory. A relative FILE starts at the directory in which the playbook was started."]),
        Variable::new("etcd_snapshot_cluster_id", Kind::Str, &["The cluster ID among whose snapshots V(latest) or a time chooses, as C(-t etcd_list) or etcdctl shows it; those of IDs that it was restored from count too. By default the ID of the cluster on the hosts. Set it for one run, because a restore changes the ID."]),
        Variable::new("etcd_safeguard", Kind::Bool, &["Whether the host is protected. A run that would restore its cluster ends before it changes anything on any host."]).default(Default::Bool(false)),
        Variable::new("etcd_restore_bump", Kind::Int, &["How far to raise revisions above the highest known one, of the snapshot, the cluster or an earlier restore, so that clients never see a revision again with other data. With 0, they are not raised."]).default(Default::Int(1_000_000_000)),
        Variable::new("etcd_restore_prefix", Kind::Str, &["With C(-t etcd_keys), the prefix of the keys to put back into the running cluster. With C(etcd_restore_namespace), the C(--etcd-prefix) of the API server, by default C(/registry)."]),
        Variable::new("etcd_restore_namespace", Kind::Str, &["With C(-t etcd_keys), the namespace of Kubernetes to put back with its objects."]),
        Variable::new("etcd_restore_revision", Kind::Int, &["With C(-t etcd_keys), the revision of the cluster itself to take them from, instead of C(etcd_snapshot)."]).values(Values::AtLeast(1)),
        Variable::new("etcd_restore_overwrite", Kind::Bool, &["With C(-t etcd_keys), whether keys that have another value now get the earlier one."]).default(Default::Bool(false)),
        Variable::new("etcd_restore_delete", Kind::Bool, &["With C(-t etcd_keys), whether keys with the prefix that did not exist then are deleted."]).default(Default::Bool(false)),
        Variable::new("etcd_restore_show_values", Kind::Bool, &["With C(-t etcd_keys), whether the difference shows values too. They may be secrets."]).default(Default::Bool(false)),
        Variable::new("etcd_restore_dir", Kind::Path, &["The directory on each host for the copy of the snapshot, which is deleted at the end."]).default(Default::Str("/var/lib/etcd-restore")),
        WORKERS,
    ],
};
