//! The variables of role `etcd_adopt`.

use crate::{Read, RoleSpec, Variable, VariableType};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_adopt",
    summary: "Describes etcd clusters that others have installed, and takes them over",
    description: &[
        "Reads the running processes, and writes an inventory that describes their clusters. That changes nothing on the hosts.",
        "With that inventory, the tag C(etcd_takeover) gives the members this collection's unit and configuration, one at a time.",
    ],
    variables: &[Variable::new(
        "etcd_adopt_inventory",
        VariableType::Path,
        &["The inventory to write on the controller. By default C(etcd-adopted.yml) in the current directory."],
    )
    .read(Read::No)],
};
