//! What the monitoring servers need to know about each cluster of the inventory.

use crate::host::Host;
use crate::identity::Inventory;
use etcd_errors::{Findings, listed, refusal};
use etcd_facts::desired::CertificateSettings;
use etcd_facts::{Cluster, Member, Monitor, Monitored, Object};
use etcd_monitoring::alerts::{self, AlertSettings};
use etcd_variables::{flag, text, text_or_default, value_or_default};
use itertools::Itertools;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The role that sets monitoring up.
pub(crate) const ROLE: &str = "etcd_monitor";

const FILES: [&str; 3] = ["etcd_monitor_ca_file", "etcd_monitor_cert_file", "etcd_monitor_key_file"];
/// With those, the variables that apply to a whole cluster.
const SHARED: [&str; 5] = [
    "etcd_monitoring",
    "etcd_monitor_alerts",
    "etcd_monitor_interval",
    "etcd_monitor_runbook_url",
    "etcd_node_exporter_port",
];

/// The result.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Monitoring {
    clusters: BTreeMap<String, Monitored>,
}

/// Problems fail only a run that `sets_up` monitoring. One that neither does that nor `registers` members only renews certificates.
pub(crate) fn of(
    inventory: &Inventory,
    clusters: &BTreeMap<String, Cluster>,
    hosts: &BTreeMap<&str, Host<'_>>,
    sets_up: bool,
    registers: bool,
    findings: &mut Findings,
) -> Monitoring {
    let (mut found, none) = (Monitoring::default(), Object::new());
    for (name, cluster) in clusters {
        let Some(first) = cluster.members.first() else { continue };
        let (own, mut problems) = (inventory.variables(&first.host), Vec::new());
        for variable in SHARED.iter().chain(&FILES) {
            let mut values = cluster.hosts.iter().map(|host| value_or_default(inventory.variables(host), variable));
            if !values.all_equal() {
                let hosts: Vec<&str> = cluster.hosts.iter().map(String::as_str).collect();
                problems.push(refusal!(SettingsDiffer, name; "{variable} differs between {}: set it for the whole cluster", listed(&hosts)));
            }
        }
        let mut invalid = |problem: String| problems.push(refusal!(InvalidVariable, name; "{problem}"));
        let changes = value_or_default(own, "etcd_monitor_alerts");
        let overrides = alerts::overrides(changes.as_object().unwrap_or(&none));
        for problem in overrides.as_ref().err().into_iter().flatten() {
            invalid(format!("etcd_monitor_alerts of cluster {name} {problem}"));
        }
        let files: Vec<PathBuf> = FILES.iter().filter_map(|variable| text(own, variable)).map(PathBuf::from).collect();
        if !files.is_empty() && files.len() < FILES.len() {
            invalid(format!("cluster {name} has only some of {}: set all, or none", listed(&FILES)));
        }
        let port = value_or_default(own, "etcd_node_exporter_port").as_u64().and_then(|port| u16::try_from(port).ok());
        if port.is_none() {
            invalid(format!("etcd_node_exporter_port of cluster {name} is no port: set one up to 65535, or 0"));
        }
        let is_hidden = |member: &&Member| hosts.get(&*member.host).is_some_and(|host| host.hides_metrics(member));
        let hidden: Vec<&str> = cluster.members.iter().filter(is_hidden).map(|member| member.host.as_str()).collect();
        if !hidden.is_empty() {
            problems.push(refusal!(InvalidConfig, name; "no other host can read the metrics of {}, because with listen-client-http-urls the client port serves only gRPC: add the member's address to listen-metrics-urls, in etcd_config_extra and with the installer that runs it (RKE2: etcd-expose-metrics)", listed(&hidden)));
        }
        // With a problem, the servers stay as they are.
        let desired = flag(own, "etcd_monitoring").filter(|_| problems.is_empty() && (sets_up || registers));
        findings.refuse_if(sets_up, problems);
        let in_run = || cluster.members.iter().filter(|member| inventory.play_hosts.contains(&member.host));
        let monitored = Monitored {
            members: in_run().map(|member| member.name.clone()).collect(),
            desired,
            has_group: !cluster.ungrouped,
            tls: cluster.members.iter().any(|member| member.metrics_url.starts_with("https:")),
            certificate: hosts.get(first.host.as_str()).filter(|_| first.security.issues()).map(certificate),
            files: files.try_into().ok(),
            interval: value_or_default(own, "etcd_monitor_interval").as_u64().unwrap_or_default(),
            node_exporter_port: port.unwrap_or_default(),
            alerts: json!(AlertSettings::new(|name| text_or_default(own, name), overrides.unwrap_or_default())),
        };
        found.clusters.insert(name.clone(), monitored);
    }
    found
}

/// A client's certificate from the cluster's CA. Nothing else uses its files, so it follows whatever CA that is.
fn certificate(member: &Host<'_>) -> CertificateSettings {
    CertificateSettings { replace_foreign: true, ..member.desired.certificate.for_client() }
}

/// The hosts of `infra` or, instead of them, a directory on the controller. Other roles write that only for `etcd_monitoring`.
pub(crate) fn hosts(inventory: &Inventory, sets_up: bool, default_dir: &Path) -> Vec<Monitor> {
    let infra = inventory.groups.get("infra").cloned().unwrap_or_default();
    let named =
        std::iter::once(&inventory.play).chain(inventory.hosts.values()).find_map(|of| text(of, "etcd_monitor_dir"));
    let dir = named.or_else(|| infra.is_empty().then(|| default_dir.display().to_string()));
    let mut desired = inventory.hosts.values().filter_map(|variables| flag(variables, "etcd_monitoring"));
    match dir.filter(|dir| sets_up || desired.any(|is_on| is_on || Path::new(dir).exists())) {
        Some(dir) => vec![Monitor { host: "localhost".into(), dir }],
        None => infra.into_iter().map(|host| Monitor { host, dir: String::new() }).collect(),
    }
}
