//! The variables of role `etcd_maintain`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType, VariableUnit};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_maintain",
    summary: "Defragments etcd clusters that need it; on request compacts, stops and starts them, or reboots their hosts",
    description: &[
        "A member does not answer while it is defragmented, so they take turns, and the leader is last. A cluster that needs nothing is left alone.",
        "Everything else only happens with its own tag, such as C(etcd_move_leader).",
        "The parameters of role C(etcd) apply too.",
    ],
    variables: &[
        Variable::new("etcd_defrag_percent", VariableType::Int, &["A cluster needs defragmentation once this percentage of a database is unused, and also O(etcd_defrag_megabytes)."]).default(DefaultValue::Int(50)).values(Values::AtLeast(1)).read(Read::Play),
        Variable::new("etcd_defrag_megabytes", VariableType::Int, &["How many megabytes of a database must be unused too."]).default(DefaultValue::Int(100)).values(Values::AtLeast(1)).read(Read::Play).unit(VariableUnit::Megabytes),
        Variable::new("etcd_defrag_schedule", VariableType::Str, &[include_str!("../docs/etcd_defrag_schedule.txt")]).values(Values::Schedule).read(Read::Play),
        Variable::new("etcd_leader_prefer", VariableType::Str, &[include_str!("../docs/etcd_leader_prefer.txt")]).default(DefaultValue::Str("")).read(Read::Play),
        Variable::new("etcd_maintain_tasks", VariableType::Str, &[
            "A file of tasks that the tag C(etcd_reboot) runs on each host before its reboot, such as a package upgrade.",
            "A relative path starts in the current directory, or else beside the inventory or the playbook.",
        ]).default(DefaultValue::Str("")),
        Variable::new("etcd_maintain_tasks_after", VariableType::Str, &[
            "A second such file, for tasks that follow the reboot, such as C(kubectl uncordon). They also run on a host that needed none.",
        ]).default(DefaultValue::Str("")),
        Variable::new("etcd_reboot_when", VariableType::Str, &[
            "Whether the tag C(etcd_reboot) reboots each host, only those that need it after the tasks, or none.",
        ]).default(DefaultValue::Str("always")).choices(&["always", "needed", "never"]),
        Variable::new("etcd_reboot_timeout", VariableType::Int, &[
            "Seconds that a host may take to return from a reboot. Its member may then take as long to serve.",
        ]).default(DefaultValue::Int(900)).values(Values::AtLeast(1)).unit(VariableUnit::Seconds),
    ],
};
