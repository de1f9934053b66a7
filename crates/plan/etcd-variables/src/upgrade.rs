//! The variables of role `etcd_upgrade`.

use crate::{DefaultValue, RoleSpec, Variable, VariableType};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_upgrade",
    summary: "Upgrades etcd clusters",
    description: &["Upgrades one member of each cluster at a time to C(etcd_version), the leader last. A member that does not serve with the new release gets the old one back.", "The parameters of role C(etcd) apply too. C(etcd_install_method) must be C(archive)."],
    variables: &[
        Variable::new("etcd_upgrade_path", VariableType::Bool, &["Whether one run may take several steps. etcd moves by one minor version at a time, and some versions need a newer patch release before that."]).default(DefaultValue::Bool(false)),
        Variable::new("etcd_upgrade_pause_after", VariableType::Int, &["How many members of each cluster a run upgrades. The next run continues with the others. With 0, all."]).default(DefaultValue::Int(0)),
    ],
};
