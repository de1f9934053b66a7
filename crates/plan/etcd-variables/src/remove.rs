//! The variables of role `etcd_remove`.

use crate::{DefaultValue, Read, RoleSpec, Variable, VariableType};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_remove",
    summary: "Removes members of etcd clusters, and whole clusters",
    description: &[
        "Removes the hosts of the run from their clusters, through members that stay, then deletes data and configuration.",
        "With all hosts of a cluster in the run, the whole cluster is removed, after a last snapshot.",
        "The parameters of role C(etcd) apply too.",
    ],
    variables: &[
        Variable::new(
            "etcd_safeguard",
            VariableType::Bool,
            &["Whether the host is protected. A run that would remove it ends before it changes anything on any host."],
        )
        .default(DefaultValue::Bool(false))
        .read(Read::Play),
        Variable::new(
            "etcd_rm_data",
            VariableType::Bool,
            &["Whether to delete the data, once its member is proved to have left the cluster."],
        )
        .default(DefaultValue::Bool(true))
        .read(Read::Play),
        Variable::new(
            "etcd_rm_pkg",
            VariableType::Bool,
            &["Whether to remove C(etcd_packages) too. That needs Python on the host."],
        )
        .default(DefaultValue::Bool(false))
        .read(Read::Play),
        Variable::new(
            "etcd_rm_snapshot",
            VariableType::Bool,
            &["Whether to take a snapshot before a whole cluster is removed."],
        )
        .default(DefaultValue::Bool(true))
        .read(Read::Play),
        Variable::new(
            "etcd_rm_snapshot_dir",
            VariableType::Path,
            &["The directory for that snapshot, on the host of the member that takes it."],
        )
        .default(DefaultValue::Str("/var/backups/etcd"))
        .read(Read::Play),
        Variable::new(
            "etcd_rm_members",
            VariableType::List(&VariableType::Str),
            &[
                "Members that are no longer in the inventory, by name, address or ID. They are removed from the cluster, and the hosts of the run are not changed.",
            ],
        )
        // An empty value must not count as unset, because the hosts of the run would then be removed.
        .read(Read::No),
    ],
};
