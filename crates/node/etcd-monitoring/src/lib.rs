//! Configures the Prometheus and VictoriaMetrics servers of one host for clusters: targets, scrape jobs, rules and the dashboard. On the
//! controller, it writes the same files to a directory.
//!
//! The user's configuration file gets marked entries, and is otherwise kept byte for byte. Nothing is replaced before the server's own
//! validator has accepted it.
//!
//! The rules and the dashboard are in `alerts/`, and the autopilot's messages in `notify/`. This crate must not install or restart a server.

/// The alerting rules and the dashboard.
pub mod alerts;
/// What the servers report about targets and rules.
mod api;
/// Our entries in the user's configuration file.
mod entries;
/// The files that no server has to reload.
mod files;
/// The scrape jobs.
mod jobs;
/// Fields that may be missing.
mod json;
/// Whether a loaded rule is the one in its file.
mod loaded;
/// Messages to webhooks.
pub mod notify;
/// What one server needs.
mod plan;
/// The series that the rules select.
mod series;
/// The servers that run on the host.
mod server;
/// Their validators.
mod validate;

use etcd_errors::{Failure, Fault, Findings, listed};
use etcd_facts::desired::CertificateSettings;
use etcd_facts::{Context, File, Monitored, Outcome, Policy};
use etcd_os::wait::Wait;
use plan::ServerPlan;
use serde::{Deserialize, Serialize};
use server::Server;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The directory for our files on a monitoring host.
const ROOT: &str = "/etc/etcd-monitor";

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct MonitorRequest {
    clusters: BTreeMap<String, Monitored>,
    /// The files with the members' targets.
    targets: Vec<File>,
    targets_dir: PathBuf,
    /// On the controller, the directory for all files.
    dir: Option<PathBuf>,
    /// Whether the run is about monitoring. Otherwise problems are warnings, and without `etcd_monitoring` only existing jobs follow
    /// their cluster.
    create: bool,
    /// Whether the members export their status.
    status: bool,
    /// What happens to targets and rules that others have written.
    #[serde(default)]
    foreign_files: Policy,
    /// In seconds.
    timeout: u64,
}

impl MonitorRequest {
    fn sets_up(&self, cluster: &Monitored) -> bool {
        cluster.desired.unwrap_or(self.create)
    }

    /// The clusters that get all that is missing.
    fn watched(&self) -> impl Iterator<Item = (&String, &Monitored)> {
        self.clusters.iter().filter(|(_, cluster)| self.sets_up(cluster))
    }

    fn watches(&self) -> bool {
        self.watched().next().is_some() || self.create && self.clusters.is_empty()
    }

    fn root(&self) -> &Path {
        self.dir.as_deref().unwrap_or(Path::new(ROOT))
    }

    fn targets_dir(&self) -> PathBuf {
        self.dir.as_ref().map_or_else(|| self.targets_dir.clone(), |dir| dir.join("targets"))
    }
}

/// What a monitoring host has, and what has changed on it.
#[derive(Debug, Serialize)]
pub struct MonitorReport {
    changes: BTreeSet<String>,
    /// Whether a server on the host scrapes targets.
    scrapes: bool,
    /// Whether a server on the host evaluates rules.
    evaluates: bool,
    /// Why servers cannot be configured.
    missing: Vec<String>,
    /// The client certificates that are due.
    certificates: Vec<CertificateSettings>,
    /// A line about each server.
    report: Vec<String>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: MonitorRequest, context: &Context) -> Result<Outcome<MonitorReport>, Failure> {
    params.dir.take_if(|dir| dir.as_os_str().is_empty());
    let (servers, mut missing) = match &params.dir {
        Some(dir) => (vec![Server::on_controller(dir)], Vec::new()),
        None if params.create || params.watches() || params.root().exists() => server::discover(),
        None => Default::default(),
    };
    let mut findings = Findings::default();
    let plans: Vec<ServerPlan<'_>> =
        servers.iter().filter_map(|server| ServerPlan::of(server, &params, &mut findings)).collect();
    // A monitoring host does not stop a run that is about the members.
    if !params.create {
        findings.only_warn();
    }
    findings.report()?;
    let mut outcome = Outcome { warnings: findings.warnings, ..Outcome::default() };
    if !params.create && params.watches() && servers.is_empty() {
        if missing.is_empty() {
            missing.push("start Prometheus or VictoriaMetrics there, or install one".to_owned());
        }
        let next = missing.join("; ");
        outcome.warn(format!("etcd_monitoring is true, but a host of infra runs no server to configure: {next}"));
    }
    outcome.add(files::write(&params, context)?);
    plans.iter().filter(|_| !context.check_mode).try_for_each(|plan| plan.announce(&params))?;
    for plan in &plans {
        let done = plan.apply(&params, context).map_err(|failure| failure.with("changed", outcome.changed))?;
        outcome.add(done);
    }
    let certificates: Vec<_> = plans.iter().flat_map(|plan| plan.certificates.clone()).collect();
    outcome.changed |= context.check_mode && !certificates.is_empty();
    let mut report = Vec::new();
    if params.watches() && !context.check_mode {
        report = verify(&plans, &params, &mut outcome)?;
        report.push(files::report(&params));
    }
    let mut changes: BTreeSet<String> = outcome.diff.iter().map(|diff| diff.after_header.clone()).collect();
    changes.extend(certificates.iter().filter_map(|due| Some(due.files.as_ref()?.cert_file.display().to_string())));
    changes.extend((outcome.changed && changes.is_empty()).then(|| "what its servers have loaded".to_owned()));
    Ok(outcome.map(|()| MonitorReport {
        changes,
        scrapes: servers.iter().any(|server| server.config.is_some()),
        evaluates: servers.iter().any(|server| server.rules.is_some()),
        missing,
        certificates,
        report,
    }))
}

/// Waits until each server reports that the targets are up and the rules are loaded. Returns a line about each.
fn verify(
    plans: &[ServerPlan<'_>],
    params: &MonitorRequest,
    outcome: &mut Outcome<()>,
) -> Result<Vec<String>, Failure> {
    // Prometheus takes up to five seconds for new targets, then up to one interval for their first scrape, and one for the rules.
    let interval = params.clusters.values().map(|cluster| cluster.interval).max().unwrap_or_default();
    let wait = Wait::timeout(Duration::from_secs(params.timeout + 2 * interval)).every(Duration::from_millis(500));
    let names: Vec<&str> = params.watched().map(|(name, _)| name.as_str()).collect();
    let mut report = Vec::new();
    for plan in plans {
        let Some(url) = &plan.server.url else { continue };
        let unit = &plan.server.name;
        let changed_at = plan.changed_at(params);
        let answer = wait.block_until(|| api::ask(url, &plan.expected, changed_at), Result::is_ok).and_then(|answer| {
            outcome.warnings.extend(series::wait(plan.server, params, changed_at, wait)?);
            Ok(answer)
        });
        match answer {
            Ok(api::Answer::Fine(warnings)) => {
                outcome.warnings.extend(warnings.into_iter().map(|warning| format!("{unit} {warning}")));
                report.push(format!("{unit} watches {}: {}", listed(&names), plan.expected.summary()));
            }
            Ok(api::Answer::Protected(status)) => outcome.warn(format!(
                "{unit} is configured, but needs TLS or a login at {url} ({status}): check on its page of targets that those of etcd are up"
            )),
            Err(problems) => {
                let msg = format!("{unit} is configured, but {}: correct that, and run this again", problems.join("; "));
                if params.create {
                    return Err(Failure::new(Fault::Unreachable, msg).with("changed", outcome.changed));
                }
                outcome.warn(msg);
            }
        }
    }
    Ok(report)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    /// Writes the files of a cluster with these members to the directory, and returns its configuration.
    fn written(dir: &Path, name: &str, members: &[&str], more: &Value) -> Result<Value, Failure> {
        let alerts = crate::alerts::AlertSettings::new(|_| "1".to_owned(), BTreeMap::new());
        let mut cluster = json!({ "members": members, "has_group": true, "tls": false, "interval": 15, "node_exporter_port": 9100, "alerts": alerts });
        cluster.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let target =
            |member| json!({ "path": format!("/t/{member}.yml"), "content": format!("- labels:\n    cls: {name}\n") });
        let targets: Vec<Value> = members.iter().map(target).collect();
        let params = json!({ "clusters": { name: cluster }, "targets": targets, "targets_dir": "/t", "dir": dir, "create": true, "status": false, "timeout": 1 });
        run(serde_json::from_value(params).unwrap(), &Context::default())?;
        Ok(entries::read(&std::fs::read_to_string(dir.join("prometheus.yml")).unwrap()).unwrap().into())
    }

    fn jobs(config: &Value) -> Vec<&str> {
        config["scrape_configs"].as_array().unwrap().iter().map(|job| job["job_name"].as_str().unwrap()).collect()
    }

    #[test]
    fn a_run_for_one_cluster_keeps_the_others() {
        let dir = tempfile::tempdir().unwrap();
        written(dir.path(), "a", &["a-1", "a-2"], &json!({})).unwrap();
        written(dir.path(), "b", &["b-1"], &json!({})).unwrap();
        let config = written(dir.path(), "a", &["a-1"], &json!({ "node_exporter_port": 0 })).unwrap();
        assert_eq!(jobs(&config), ["quorum-etcd/a/etcd", "quorum-etcd/b/etcd", "quorum-etcd/b/etcd-node"]);
        let files = ["targets/a-1.yml", "targets/a-2.yml", "targets/b-1.yml", "rules/quorum-etcd-b.yml"];
        assert_eq!(files.map(|file| dir.path().join(file).exists()), [true, false, true, true]);
    }

    #[test]
    fn the_files_of_earlier_releases_are_ours() {
        let releases = etcd_releases::releases().unwrap();
        let recorded: Vec<PathBuf> =
            releases.iter().map(|one| one.controller.join("monitoring")).filter(|dir| dir.exists()).collect();
        assert!(!recorded.is_empty());
        for old in recorded {
            let dir = tempfile::tempdir().unwrap();
            for file in ["prometheus.yml", "rules/quorum-etcd-etcd.yml", "targets/etcd-1.yml", "targets/etcd-2.yml"] {
                std::fs::create_dir_all(dir.path().join(file).parent().unwrap()).unwrap();
                std::fs::copy(old.join(file), dir.path().join(file)).unwrap();
            }
            let config = written(dir.path(), "etcd", &["etcd-1"], &json!({})).unwrap();
            assert_eq!(jobs(&config), ["quorum-etcd/etcd/etcd", "quorum-etcd/etcd/etcd-node"]);
            assert!(!dir.path().join("targets/etcd-2.yml").exists());
        }
    }

    #[test]
    fn members_that_a_job_of_the_user_scrapes_get_no_second_one() {
        let dir = tempfile::tempdir().unwrap();
        let own = "scrape_configs:\n- {job_name: etcd, file_sd_configs: [{files: [targets/*.yml]}]}\n";
        std::fs::write(dir.path().join("prometheus.yml"), own).unwrap();
        let config = written(dir.path(), "a", &["a-1"], &json!({ "tls": true })).unwrap();
        assert_eq!(jobs(&config), ["etcd", "quorum-etcd/a/etcd-node"]);
    }

    #[test]
    fn own_files_are_needed_where_no_run_issues_a_certificate() {
        let dir = tempfile::tempdir().unwrap();
        let failure = written(dir.path(), "a", &["a-1"], &json!({ "tls": true })).unwrap_err();
        assert_eq!(failure.details["refusals"][0]["code"], "scraper_certificate");
        assert_eq!(dir.path().read_dir().unwrap().count(), 0);
        let config =
            written(dir.path(), "a", &["a-1"], &json!({ "tls": true, "files": ["/ca", "/crt", "/key"] })).unwrap();
        assert_eq!(config["scrape_configs"][0]["tls_config"]["key_file"], "/key");
    }
}
