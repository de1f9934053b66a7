//! The Ansible module `etcd_metrics`: installs the timer that exports a member's status to node_exporter.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_metrics",
    version_added: "1.0.0",
    summary: "Installs the timer that exports a member's status to node_exporter",
    description: &[
        "Each minute, C(etcd-metrics.timer) writes what etcd does not export itself, such as alarms and the expiry of certificates, for the textfile collector of node_exporter.",
        "The module runs it once, and checks that node_exporter serves the result.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &["With V(absent), the timer, its settings and its metrics are removed."])
            .choices(&["present", "absent"])
            .default(Default::Str("present")),
        Opt::new("member", Kind::Dict, &["The settings of the member, as M(quorum.etcd.etcd_inventory) returns them in C(monitoring.members)."]),
        Opt::new("metrics_dir", Kind::Path, &["The directory of the textfile collector. By default that of the running node_exporter."]),
        Opt::new("node_exporter", Kind::Str, &["The address and port at which node_exporter has to serve the metrics. Without it, that is not checked."]),
        Opt::new("foreign_files", Kind::Str, &["With V(refuse), the task fails instead of replacing a file or unit without the mark of this collection. With V(backup), that is replaced, and kept as C(NAME.TIME~)."])
            .choices(&["refuse", "backup"])
            .default(Default::Str("refuse")),
        Opt::new("root_password", Kind::Str, &["The password of etcd's user root. It is written only beside a member that another installer has set up."]).no_log(),
    ],
    fragments: &[],
    rules: &[Rule::RequiredIf("state", "present", &["member", "root_password"])],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new("path", "str", "The file with the metrics.").when("O(state=present)")],
};
