//! Where the host's node_exporter reads text files, and what it serves.

use etcd_errors::{Failure, Fault, refusal, refused};
use etcd_facts::{Job, Jobs};
use etcd_http::HttpClient;
use etcd_os::{daemons, systemd};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Its name on Debian, whose build has a default directory.
const DEBIAN: &str = "prometheus-node-exporter";
const FLAG: &str = "collector.textfile.directory";

/// The directory for the metrics of a member.
pub(crate) fn directory(jobs: &Jobs) -> Result<PathBuf, Failure> {
    let name = &jobs.member.member;
    textfile_directory().map_err(|cause| {
        Failure::from(refusal!(NodeExporterMissing, name;
            "on the host of {name}, {cause}; if another collector reads text files there, name its directory in \
             etcd_backup_metrics_dir"))
    })
}

/// Refuses a host whose metrics would not reach a server.
pub(crate) fn check(jobs: &Jobs) -> Result<(), Failure> {
    let (name, Some(address)) = (&jobs.member.member, &jobs.node_exporter) else { return Ok(()) };
    let Err(cause) = text_files(address) else { return Ok(()) };
    let problem = refusal!(NodeExporterMissing, name;
        "node_exporter of {name} serves no text files at http://{address} ({cause}): start it, or set etcd_node_exporter_port to its \
         port, or to 0 if a job of your own scrapes it");
    Err(problem.into())
}

/// Exports the status to this file now, and checks that node_exporter serves it.
pub(crate) fn export(jobs: &Jobs, file: &Path) -> Result<(), Failure> {
    let service = Job::Autopilot.service();
    // A run of the timer that has begun may have the old settings.
    if systemd::systemctl(&["restart", &service]).is_err() {
        let log = systemd::journal_of_run(&service, &systemd::show(&service)?.invocation_id, 5).join("; ");
        return Err(Failure::new(Fault::Io, format!("{service} has failed ({log}): correct that, and run this again")));
    }
    let Some(address) = &jobs.node_exporter else { return Ok(()) };
    let served =
        text_files(address).map_err(|cause| Failure::io(format!("query node_exporter at {address}"), cause))?;
    if served.contains("\netcd_status_last_run_timestamp_seconds{") {
        return Ok(());
    }
    Err(refused!(NodeExporterMissing;
        "node_exporter at {address} does not serve {}: let it read that directory, or set etcd_backup_metrics_dir to \
         the one that it reads", file.display()))
}

/// The directory of its textfile collector, or why there is none.
fn textfile_directory() -> Result<PathBuf, String> {
    let found = daemons::named(&[DEBIAN, "node_exporter", "node-exporter"]);
    let daemon = found.first().ok_or(
        "no node_exporter runs as a service of systemd: install and start it (on Debian: apt install prometheus-node-exporter)",
    )?;
    let given = daemon.flags(FLAG).into_iter().find(|directory| !directory.is_empty() && !directory.contains('*'));
    let directory =
        given.or_else(|| (daemon.program == DEBIAN).then(|| "/var/lib/prometheus/node-exporter".to_owned()));
    let directory = directory.ok_or_else(|| {
        format!(
            "{} reads no text files: create /var/lib/node_exporter, and start it with --{FLAG}=/var/lib/node_exporter (with Pigsty, add that \
             to node_exporter_options)",
            daemon.unit
        )
    })?;
    Ok(daemon.directory.join(directory))
}

/// The metrics of the textfile collector at this address.
fn text_files(address: &str) -> Result<String, String> {
    let client = HttpClient::new(Duration::from_secs(5), Duration::from_secs(20));
    let url = format!("http://{address}/metrics?collect%5B%5D=textfile");
    let response = client.get_blocking(&url).map_err(|error| error.to_string())?;
    if response.is_ok { Ok(String::from_utf8_lossy(&response.body).into_owned()) } else { Err(response.status_line) }
}
