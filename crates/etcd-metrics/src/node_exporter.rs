//! Where the host's node_exporter reads text files, and what it serves.

use etcd_host::daemons;
use etcd_http::Client;
use std::path::PathBuf;
use std::time::Duration;

/// Its name on Debian, whose build has a default directory.
const DEBIAN: &str = "prometheus-node-exporter";
const FLAG: &str = "collector.textfile.directory";

/// The directory of its textfile collector, or why there is none.
pub(crate) fn directory() -> Result<PathBuf, String> {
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
pub(crate) fn text_files(address: &str) -> Result<String, String> {
    let client = Client::new(Duration::from_secs(5), Duration::from_secs(20));
    let response = client
        .get_blocking(&format!("http://{address}/metrics?collect%5B%5D=textfile"))
        .map_err(|error| error.to_string())?;
    if response.is_ok { Ok(String::from_utf8_lossy(&response.body).into_owned()) } else { Err(response.status_line) }
}
