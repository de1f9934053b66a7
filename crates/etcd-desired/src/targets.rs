//! Scrape targets: a file for each member, in the format of Prometheus' `file_sd_configs`.

use etcd_cluster::membership::address;
use etcd_facts::{Cluster, File, Member};
use std::collections::BTreeMap;
use std::path::Path;

/// The files of all members.
pub(crate) fn files(clusters: &BTreeMap<String, Cluster>, directory: &Path) -> Vec<File> {
    let members = clusters.values().flat_map(|cluster| cluster.members.iter().map(move |member| (cluster, member)));
    members
        .map(|(cluster, member)| {
            File::text(directory.join(cluster.target_file(&member.name)), content(&cluster.name, member))
        })
        .collect()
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
