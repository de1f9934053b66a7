//! Scrape targets: a file for each member, in the format of Prometheus' `file_sd_configs`.

use etcd_cluster::membership::address;
use etcd_facts::{Cluster, Member};
use serde::Serialize;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// A file, in the format of `etcd_conf`.
#[derive(Debug, Serialize)]
pub(crate) struct Target {
    path: PathBuf,
    mode: &'static str,
    content: String,
}

/// The files of all members.
pub(crate) fn files(clusters: &BTreeMap<String, Cluster>, directory: &Path) -> Vec<Target> {
    let members = clusters.values().flat_map(|cluster| cluster.members.iter().map(move |member| (cluster, member)));
    let file = |(cluster, member): (&Cluster, &Member)| Target {
        path: directory.join(format!("{}.yml", member.qualified_name(cluster))),
        mode: "0644",
        content: content(&cluster.name, member),
    };
    members.map(file).collect()
}

/// The file's content. Prometheus' job uses `https`, so only members with metrics on `http` set the scheme.
fn content(cluster: &str, member: &Member) -> String {
    let (scheme, target) = address::split(&member.metrics_url).unwrap_or(("https", &member.metrics_url));
    let scheme = if scheme == "http" { "        __scheme__: http\n" } else { "" };
    let host = address::host(&member.client_url).unwrap_or_default();
    format!(
        "-   labels:\n{scheme}        cls: {cluster}\n        ins: {}\n        ip: {host}\n    targets:\n    - {target}\n",
        member.name
    )
}
