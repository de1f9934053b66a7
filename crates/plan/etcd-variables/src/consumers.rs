//! The variables of role `etcd_consumers`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_consumers",
    summary: "Keeps the applications that use etcd connected",
    description: &["Gives each application of C(etcd_consumers) its user, its certificate and the endpoints of the cluster, and reloads or restarts it if it needs that, one host at a time.", "Roles C(etcd) and C(etcd_restore) do this at their end, and role C(etcd_remove) before a member leaves. The parameters of role C(etcd) apply."],
    variables: &[
        Variable::new("etcd_consumers", VariableType::List(&VariableType::Dict), &["The applications that use the cluster, in the format of option C(consumer) of M(quorum.etcd.etcd_consumer)."]).default(DefaultValue::Strs(&[])).values(Values::Reader).read(Read::Secret),
    ],
};
