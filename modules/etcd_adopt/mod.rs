//! The Ansible module `etcd_adopt`: describes etcd members, however they were installed.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_adopt",
    version_added: "1.0.0",
    private: true,
    summary: "Describes etcd members, however they were installed",
    description: &[
        "Reads the arguments, the environment and the configuration file of each etcd process, and asks it for its members. Of a member that is down, it reads the unit or the manifest, and the data. Changes nothing on a host.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["inspected", "described", "found"])
            .default(Default::Str("inspected")),
        Opt::new(
            "read",
            Kind::Dict,
            &[
                "Options to fill with what a task registered on the hosts of the batch: the option's name, and that of the variable.",
            ],
        ),
        Opt::new(
            "data_dir",
            Kind::Path,
            &["With O(state=inspected), the only directory to consider for RV(data_dirs)."],
        ),
        Opt::new("observed", Kind::Dict, &["The result of O(state=inspected) on each host."])
            .default(Default::EmptyDict),
        Opt::new("connections", Kind::Dict, &["For each host, the variables with which Ansible connects to it."])
            .default(Default::EmptyDict),
        Opt::new("dest", Kind::Path, &["The inventory to write. A file with another content is never replaced."]),
    ],
    fragments: &[],
    rules: &[Rule::RequiredIf("state", "described", &["dest"])],
    diff_mode: Support::Full,
    notes: &["It needs root to read the environment of a process."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("etcd", "list", include_str!("docs/returned_etcd.txt")),
        Ret::new(
            "installer",
            "dict",
            "With O(state=inspected), the C(kind) and the C(path) of a static pod of etcd, or of the data of k3s; otherwise null.",
        ),
        Ret::new(
            "data_dirs",
            "list",
            "With O(state=inspected), the data directories that a unit names, and those in the usual places and in the volumes of containers.",
        ),
        Ret::new(
            "unsupervised",
            "bool",
            "With O(state=found), true if all members are down, and only their data was found, as for containers.",
        ),
        Ret::new("own_unit", "bool", "With O(state=inspected), whether the host has the unit of this collection."),
        Ret::new(
            "variables",
            "dict",
            "With O(state=found), the variables of each host. Empty if the members are ours, or serve and cannot be repaired as they are.",
        ),
        Ret::new("inventory", "str", "With O(state=described), the content of O(dest)."),
        Ret::new(
            "report",
            "list",
            "With O(state=described), lines about the clusters, what cannot be carried over, and the next steps. With O(state=found), a line about each member.",
        ),
    ],
};
