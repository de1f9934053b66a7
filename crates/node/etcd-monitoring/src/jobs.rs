//! The scrape jobs of a cluster. Each cluster has its own, because each may have its own CA. Both read the members' target files, so they
//! follow when members join or leave.

use crate::entries::{Entry, items};
use crate::json::list;
use etcd_facts::{Monitored, Object};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::path::Path;

const LIST: &str = "scrape_configs";
const PREFIX: &str = "quorum-etcd";
/// The label `job` of members and of their node_exporters, on which the rules rely.
pub(crate) const MEMBERS: &str = "etcd";
pub(crate) const NODES: &str = "etcd-node";

/// What both jobs have in common.
pub(crate) struct Jobs<'a> {
    pub name: &'a str,
    pub cluster: &'a Monitored,
    pub targets_dir: &'a Path,
}

impl Jobs<'_> {
    /// The job for the members. `files` are the CA, the certificate and its key.
    pub(crate) fn members(&self, files: Option<&[String; 3]>) -> Entry {
        let mut entry = self.entry(MEMBERS, &[]);
        if let Some((job, [ca, certificate, key])) = entry.value.as_mut().zip(files) {
            job["scheme"] = json!("https");
            job["tls_config"] = json!({ "ca_file": ca, "cert_file": certificate, "key_file": key });
        }
        entry
    }

    /// The job for their node_exporters. It keeps only what the rules need, because another job may scrape the rest already.
    pub(crate) fn nodes(&self) -> Entry {
        let port = self.cluster.node_exporter_port;
        let address = json!({ "source_labels": ["__address__"], "regex": "(.+):[0-9]+", "target_label": "__address__", "replacement": format!("${{1}}:{port}") });
        let mut entry = self.entry(NODES, &[address]);
        entry.value.take_if(|_| port == 0);
        if let Some(job) = &mut entry.value {
            // VictoriaMetrics would rename our labels cluster and member if the server has external labels of those names.
            job["honor_labels"] = json!(true);
            job["params"] = json!({ "collect[]": ["textfile", "time"] });
            job["metric_relabel_configs"] =
                json!([{ "source_labels": ["__name__"], "regex": "etcd_.+|node_time_seconds", "action": "keep" }]);
        }
        entry
    }

    fn entry(&self, job: &str, more: &[Value]) -> Entry {
        let name = format!("{PREFIX}/{}/{job}", self.name);
        let own = [
            json!({ "source_labels": ["cls"], "regex": self.name.replace('.', "[.]"), "action": "keep" }),
            json!({ "target_label": "job", "replacement": job }),
        ];
        let value = json!({
            "job_name": name,
            "scrape_interval": format!("{}s", self.cluster.interval),
            "file_sd_configs": [{ "files": [self.targets_dir.join("*.yml")] }],
            "relabel_configs": ([&own, more].concat()),
        });
        Entry { list: LIST, name, value: Some(value) }
    }
}

/// Makes a job change with the content of its CA file, through a parameter that etcd ignores. Older releases of VictoriaMetrics, such as
/// Debian 12's 1.79, read that file again only then, and not for a mere reload.
pub(crate) fn follow_ca(entry: &mut Entry) {
    let Some(job) = &mut entry.value else { return };
    if let Some(ca) = job.pointer("/tls_config/ca_file").and_then(|path| std::fs::read(path.as_str()?).ok()) {
        job["params"] =
            json!({ "ca": [format!("sha256-{}", base16ct::lower::encode_string(&Sha256::digest(ca)[..8]))] });
    }
}

/// Whether the user has a job `etcd` that reads the target files. Ours would deliver the same series again. Patterns are relative to
/// the `path` of the configuration.
pub(crate) fn has_own(config: &Object, path: &Path, targets_dir: &Path) -> bool {
    let jobs = items(config, LIST).iter().filter(|job| job["job_name"] == MEMBERS);
    let files = jobs.flat_map(|job| list(&job["file_sd_configs"])).flat_map(|source| list(&source["files"]));
    let mut patterns = files.filter_map(Value::as_str).filter(|file| file.ends_with("yml") || file.ends_with('*'));
    patterns.any(|pattern| path.with_file_name(pattern).parent() == Some(targets_dir))
}

/// Whether an earlier run has added a job.
pub(crate) fn has_ours(config: &Object) -> bool {
    items(config, LIST).iter().any(|job| job["job_name"].as_str().is_some_and(|name| name.starts_with(PREFIX)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("/etc/prometheus/targets/etcd/*.yml", true; "absolute")]
    #[test_case("targets/etcd/*.yml", true; "relative")]
    #[test_case("./targets/etcd/*", true; "all files")]
    #[test_case("targets/etcd/*.json", false; "other files")]
    #[test_case("/targets/etcd/*.yml", false; "another directory")]
    fn a_job_of_the_user_counts_if_it_reads_the_targets(pattern: &str, expected: bool) {
        let config = json!({ LIST: [{ "job_name": "etcd", "file_sd_configs": [{ "files": [pattern] }] }] });
        let (path, targets) = (Path::new("/etc/prometheus/prometheus.yml"), Path::new("/etc/prometheus/targets/etcd"));
        assert_eq!(has_own(config.as_object().unwrap(), path, targets), expected);
    }
}
