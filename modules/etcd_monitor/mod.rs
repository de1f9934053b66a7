//! The Ansible module `etcd_monitor`: configures Prometheus and VictoriaMetrics for etcd clusters.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_monitor",
    version_added: "1.0.0",
    private: true,
    summary: "Configures Prometheus and VictoriaMetrics for etcd clusters",
    description: &[
        "Finds the services of the host that run Prometheus, VictoriaMetrics, vmagent or vmalert, and gives them targets, scrape jobs and rules. It writes the dashboard for Grafana too.",
        "It adds marked entries to their configuration, validates that before it reloads them, and waits until they have scraped the targets and evaluated the rules since the last change.",
    ],
    options: &[
        Opt::new(
            "clusters",
            Kind::Dict,
            &["The clusters, as M(quorum.etcd.etcd_inventory) returns them in C(monitoring.clusters)."],
        )
        .default(Default::EmptyDict),
        Opt::new("targets", Kind::List(&Kind::Dict), &["The files that it returns in C(targets). Those of other members of O(clusters) are removed."])
            .default(Default::Strs(&[])),
        Opt::new("targets_dir", Kind::Path, &["The directory for those files."])
            .default(Default::Str("/infra/targets/etcd")),
        Opt::new(
            "dir",
            Kind::Path,
            &["Write all files to this directory, with a F(prometheus.yml) of their own, and configure no server."],
        ),
        Opt::new("create", Kind::Bool, &[include_str!("docs/create.txt")])
            .default(Default::Bool(true)),
        Opt::new(
            "status",
            Kind::Bool,
            &["Whether the members export their status with the autopilot. Then the servers must have it too."],
        )
        .default(Default::Bool(false)),
        Opt::new("foreign_files", Kind::Str, &["With V(refuse), the task fails instead of replacing a file or unit without the mark of this collection. With V(backup), that is replaced, and kept as C(NAME.TIME~)."])
            .choices(&["refuse", "backup"])
            .default(Default::Str("refuse")),
        Opt::new("timeout", Kind::Int, &["Seconds to wait for the targets, in addition to two scrape intervals."])
            .default(Default::Int(60)),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::Full,
    notes: &[
        "It issues no certificate. Run it in check mode first, and pass each of RV(certificates) to M(quorum.etcd.etcd_cert).",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("changes", "list", "The files that change."),
        Ret::new("scrapes", "bool", "Whether a server on the host scrapes targets."),
        Ret::new("evaluates", "bool", "Whether one evaluates rules."),
        Ret::new("missing", "list", "The flag that each server lacks that cannot be configured, or that none runs."),
        Ret::new(
            "certificates",
            "list",
            "The options of M(quorum.etcd.etcd_cert) for each certificate that is missing or due.",
        ),
        Ret::new("report", "list", "A line about each server, and one about the dashboard."),
    ],
};
