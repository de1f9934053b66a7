//! A cluster as monitoring hosts need it. `etcd_inventory` returns it, and `etcd_monitor` reads it.

use crate::desired::CertificateSettings;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::PathBuf;

/// A cluster to watch.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Monitored {
    /// The names of those members whose hosts are in the run.
    pub members: Vec<String>,
    /// `etcd_monitoring`.
    pub desired: Option<bool>,
    /// Whether the inventory has a group of its name.
    pub has_group: bool,
    /// Whether a member serves its metrics with TLS.
    pub tls: bool,
    /// A client certificate, without its names and files. `None` if no run can issue one.
    pub certificate: Option<CertificateSettings>,
    /// The user's own CA, certificate and key on the monitoring hosts.
    pub files: Option<[PathBuf; 3]>,
    /// The seconds between scrapes, and between evaluations of rules.
    pub interval: u64,
    /// The port of node_exporter on its hosts; 0 if a job of the user scrapes it.
    pub node_exporter_port: u16,
    /// The settings of its alerts.
    pub alerts: Value,
}

/// A host that gets the files for monitoring servers.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Monitor {
    /// Its name.
    pub host: String,
    /// On the controller, the directory for all files. Otherwise empty.
    pub dir: String,
}
