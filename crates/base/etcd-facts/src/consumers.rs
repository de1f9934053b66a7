//! The applications that use a cluster, as `etcd_inventory` returns them.

use crate::desired::CertificateSettings;
use serde::{Deserialize, Serialize};

/// The consumers of a cluster.
#[derive(Debug, Serialize, Deserialize)]
pub struct Consumers {
    /// The client URLs of the members that stay.
    pub endpoints: Vec<String>,
    /// Each consumer on each of its hosts.
    #[serde(default)]
    pub hosts: Vec<ConsumerTarget>,
    /// The consumers without hosts, whose files are on the controller.
    #[serde(default)]
    pub controller: Vec<ConsumerTarget>,
    /// For each of these the options of `etcd_cert`, which only roles read. `None` if it needs no certificate.
    #[serde(skip_deserializing)]
    pub certificates: Vec<Option<CertificateSettings>>,
}

/// A consumer on one host.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ConsumerTarget {
    /// Its position in `etcd_consumers`, which has its password.
    pub index: usize,
    /// Its name.
    pub name: String,
    /// The host.
    pub host: String,
    /// Its position in [`Consumers::certificates`].
    pub number: usize,
    /// Whether it has a certificate.
    pub certified: bool,
}
