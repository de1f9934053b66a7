//! The variables of role `etcd_recover`.

use crate::{DefaultValue, RoleSpec, Variable, VariableType};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_recover",
    summary: "Finds and repairs problems of etcd clusters",
    description: &["Inspects the hosts, reports what it found and what it will do, and does it. Without a problem, it changes nothing.", "Lost and damaged members are replaced with the data of the others. A cluster that has a quorum keeps it.", "The parameters of role C(etcd) apply too."],
    variables: &[
        Variable::new("etcd_recover_from", VariableType::Str, &[include_str!("../docs/etcd_recover_from.txt")]).default(DefaultValue::Str("")),
        Variable::new("etcd_snapshot", VariableType::Str, &["The snapshot to restore a cluster without quorum from, in the format of C(etcd-restore.yml), whose role restores it. Refused while there is a quorum, or enough members have their data."]).default(DefaultValue::Str("")),
        crate::restore::WORKERS,
    ],
};
