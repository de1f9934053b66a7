//! The variables of role `etcd_monitor`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType, VariableUnit};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_monitor",
    summary: "Sets up the monitoring of etcd clusters with Prometheus or VictoriaMetrics",
    description: &[include_str!("../docs/description.txt")],
    variables: &[
        Variable::new("etcd_autopilot", VariableType::Raw, &[
            "With V(true), each member checks the cluster every minute, makes room within the quota, and replaces itself if its data is damaged. That is the default, except for the members of another installer.",
            "With V(observe), it checks and sends messages, and repairs nothing. V(false) removes the job, and with it the metrics of the status and the scheduled defragmentation.",
        ]).values(Values::BooleanOr(&["observe"])).read(Read::Play),
        Variable::new("etcd_notify", VariableType::List(&VariableType::Dict), &[
            "The receivers of the autopilot's messages. Each has a C(url), and a C(format): V(json), V(slack), V(ntfy) or V(alertmanager).",
            "V([]) removes the installed ones.",
        ]).read(Read::No),
        Variable::new("etcd_heartbeat_url", VariableType::Str, &[
            "A URL that the autopilot calls each minute, while the cluster serves and its backups are fresh. An empty string removes the installed one.",
        ]).read(Read::No),
        Variable::new("etcd_monitoring", VariableType::Bool, &["With V(true), role C(etcd) sets up monitoring too. V(false) removes the metrics of the status, the scrape jobs and the rules. By default, what is installed stays."]).read(Read::Play),
        Variable::new("etcd_monitor_alerts", VariableType::Dict, &["Changes to alerts, by their names. Each is a mapping with any of C(threshold), C(for), C(severity) and C(enabled)."]).default(DefaultValue::EmptyDict).read(Read::Play),
        Variable::new("etcd_monitor_interval", VariableType::Int, &["Seconds between scrapes, and between evaluations of the rules. Keep it below two minutes."]).default(DefaultValue::Int(15)).values(Values::AtLeast(1)).unit(VariableUnit::Seconds).read(Read::Play),
        Variable::new("etcd_monitor_hash_interval", VariableType::Int, &["Seconds between comparisons of the members' hashes, for which each reads all its keys, and between checks for empty passwords. V(0) turns both off.", "Above 4 MiB, the leader's host compares a snapshot of each member instead, so that no write waits. It leaves that to etcd's own check, where that runs, unless the members export metrics."]).default(DefaultValue::Int(3600)).values(Values::AtLeast(0)).unit(VariableUnit::Seconds).read(Read::Play),
        Variable::new("etcd_monitor_runbook_url", VariableType::Str, &["The page that alerts link to. Each adds its name in lower case as the fragment."]).default(DefaultValue::Str("https://example.invalid/quorum.etcd/docs/collections/quorum/etcd/docsite/alerts.html")).read(Read::Play),
        Variable::new("etcd_node_exporter_port", VariableType::Int, &["The port of node_exporter on the members. V(0) if a job of your own scrapes it."]).default(DefaultValue::Int(9100)).values(Values::AtLeast(0)).read(Read::Play),
        Variable::new("etcd_monitor_dir", VariableType::Path, &[include_str!("../docs/etcd_monitor_dir.txt")]),
        Variable::new("etcd_monitor_cert_file", VariableType::Path, &["A client certificate on the monitoring hosts, instead of one that runs issue. C(etcd_cert_method=files) needs it."]).read(Read::Play),
        Variable::new("etcd_monitor_key_file", VariableType::Path, &["Its key."]).read(Read::Play),
        Variable::new("etcd_monitor_ca_file", VariableType::Path, &["The CA of the members, on the monitoring hosts."]).read(Read::Play),
    ],
};
