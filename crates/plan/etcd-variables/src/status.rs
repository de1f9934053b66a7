//! The variables of role `etcd_status`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType, VariableUnit};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_status",
    summary: "Tells how etcd clusters are, and what they need",
    description: &[
        "Changes nothing, and works while hosts or members are down. Each finding has the next step.",
        "The parameters of role C(etcd) apply too.",
    ],
    variables: &[
        Variable::new(
            "etcd_status_format",
            VariableType::Str,
            &["Whether to print the status for people (V(text)) or as data (V(json)). Programs read O(etcd_status_json) instead."],
        )
        .default(DefaultValue::Str("text"))
        .choices(&["text", "json"])
        .read(Read::Host),
        Variable::new(
            "etcd_status_html",
            VariableType::Path,
            &["A file on the controller for the status as a web page, which needs no other file. By default, none is written."],
        )
        .read(Read::Host),
        Variable::new(
            "etcd_status_json",
            VariableType::Path,
            &["A file on the controller for the results as JSON, for programs: C(status), C(perf) and C(usage), each by cluster. By default, none is written."],
        )
        .read(Read::Host),
        Variable::new(
            "etcd_status_strict",
            VariableType::Raw,
            &["For cron and CI: with V(true), the run fails if anything is critical. With V(warning), it fails for a warning too."],
        )
        .values(Values::BooleanOr(&["warning"]))
        .default(DefaultValue::Bool(false))
        .read(Read::Host),
        Variable::new("etcd_diagnose_dir", VariableType::Path, &["With the tag C(etcd_diagnose), the directory on the controller for the files. By default C(files/diagnoses) beside the inventory file, or C(DIRECTORY.files/diagnoses) beside an inventory directory."]).read(Read::Host),
        Variable::new("etcd_perf", VariableType::Str, &["With the tag C(etcd_perf), whether to only read what the members have measured themselves (V(passive)), or also to write to healthy clusters (V(active))."])
            .default(DefaultValue::Str("passive"))
            .choices(&["passive", "active"])
            .read(Read::Host),
        Variable::new("etcd_perf_load", VariableType::Str, &["How much O(etcd_perf=active) writes, as in C(etcdctl check perf): V(s), 150 values of 1 KiB per second; V(m), 1000; V(l), 8000; V(xl), 15000."])
            .default(DefaultValue::Str("s"))
            .choices(&["s", "m", "l", "xl"])
            .read(Read::Host),
        Variable::new("etcd_perf_seconds", VariableType::Int, &["How long it writes, at most 60 seconds."]).default(DefaultValue::Int(10)).values(Values::AtLeast(1)).read(Read::Host).unit(VariableUnit::Seconds),
        Variable::new(
            "etcd_usage_since",
            VariableType::Str,
            &["With the tag C(etcd_usage), an earlier snapshot to show the growth since, named like C(etcd_snapshot)."],
        ),
        Variable::new("etcd_usage_top", VariableType::Int, &["With the tag C(etcd_usage), how many rows each table has."])
            .default(DefaultValue::Int(10))
            .values(Values::AtLeast(1)),
        Variable::new(
            "etcd_usage_dir",
            VariableType::Path,
            &["With the tag C(etcd_usage), the directory on a member's host for a temporary snapshot."],
        )
        .default(DefaultValue::Str("/var/tmp")),
    ],
};
