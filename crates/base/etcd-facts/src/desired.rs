//! What belongs on a host. `etcd_inventory` builds it once, the host compares it, and the planner gives each step its part.

use crate::{Directory, File, Jobs, Policy};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::net::IpAddr;
use std::ops::Not;
use std::path::PathBuf;

/// The desired state of a host.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Desired {
    /// The name of its [`crate::Member`].
    pub name: String,
    /// The files of that member while it serves.
    pub configuration: Configuration,
    /// Those of them that list the other members.
    pub dependents: Vec<File>,
    /// The certificate that runs issue, if they do.
    pub certificate: CertificateSettings,
    /// The user's own certificates: first that for clients, and last that for peers.
    pub copies: Vec<ProvidedCertificate>,
    /// Its jobs.
    pub jobs: Jobs,
    /// Its scrape target.
    pub target: Target,
}

/// Files that are written together. As JSON, these are options of `etcd_conf`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the options document the fields")]
pub struct Configuration {
    pub directories: Vec<Directory>,
    pub files: Vec<File>,
    pub config: Option<Map<String, Value>>,
    pub merge: bool,
    pub group: String,
    pub etcd_binary: String,
    pub version: Option<String>,
    pub translate: bool,
    pub restarts_follow: bool,
    pub foreign_files: Option<Policy>,
    pub certificate: Option<CertificateSettings>,
}

impl Configuration {
    /// Sets a key of etcd's configuration file.
    pub fn set(&mut self, key: &str, value: &str) {
        self.config.get_or_insert_default().insert(key.into(), value.into());
    }
}

/// A certificate that runs issue. As JSON, these are options of `etcd_cert`.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[expect(missing_docs, reason = "the options document the fields")]
pub struct CertificateSettings {
    pub common_name: String,
    /// Without the addresses from which its host connects.
    pub subject_alt_names: Vec<String>,
    pub peers: Vec<IpAddr>,
    #[serde(default)]
    pub usage: CertificateUsage,
    /// Empty while the authority does not exist, or is yet to be renewed.
    pub ca_certificate: String,
    pub ca_dir: String,
    pub renew_before_days: i64,
    pub validity_days: i64,
    pub replace_foreign: bool,
    pub trust_beside: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sign_command: Option<String>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub create_directory: bool,
    /// `None` for those of a member.
    #[serde(flatten)]
    pub files: Option<CertificateFiles>,
}

impl CertificateSettings {
    /// One from the same authority for a client, which still needs its names and files.
    #[must_use]
    pub fn for_client(&self) -> Self {
        let usage = CertificateUsage::Client;
        Self { common_name: String::new(), peers: Vec::new(), usage, create_directory: true, ..self.clone() }
    }
}

/// What a certificate is for.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum CertificateUsage {
    /// A server that is also a client of other members.
    #[default]
    Member,
    /// Only a client.
    Client,
}

/// Where a client has its certificate.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[expect(missing_docs, reason = "the options of etcd_cert document the fields")]
pub struct CertificateFiles {
    pub ca_file: PathBuf,
    pub cert_file: PathBuf,
    pub key_file: PathBuf,
    pub owner: String,
    pub group: String,
}

/// A certificate that is copied from the user's files. As JSON, these are options of `etcd_cert`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the options document the fields")]
pub struct ProvidedCertificate {
    pub cert_file: String,
    pub key_file: String,
    pub ca_file: String,
    pub subject_alt_names: Vec<String>,
    pub replace_foreign: bool,
    pub renew_before_days: i64,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub server_only: bool,
    pub key_src: PathBuf,
    #[serde(flatten)]
    pub source: CertificateSource,
}

/// Where the user's files are.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(untagged)]
#[expect(missing_docs, reason = "the options of etcd_cert document the fields")]
pub enum CertificateSource {
    Host { certificate_src: PathBuf, ca_src: PathBuf, link: bool },
    Controller { certificate: String, ca_certificate: String },
}

/// A member as Prometheus scrapes it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Target {
    /// Its file on the monitoring hosts.
    pub path: PathBuf,
    /// The host and port of its metrics.
    pub address: String,
    /// The labels of its series.
    pub labels: Vec<(String, String)>,
}

impl Target {
    /// Its file, in the format of `file_sd_configs`.
    #[must_use]
    pub fn file(&self) -> File {
        let labels = self.labels.iter().map(|(name, value)| format!("        {name}: {}", scalar(value))).join("\n");
        File::text(&self.path, format!("-   labels:\n{labels}\n    targets:\n    - {}\n", scalar(&self.address)))
    }
}

/// Quotes the IPv6 addresses that YAML would read as a list or a mapping. Other values stay as all releases have written them.
fn scalar(value: &str) -> String {
    if value.starts_with('[') || value.ends_with(':') { format!("'{value}'") } else { value.to_owned() }
}
