//! The settings that the jobs of a member share. Runs of role `etcd` keep those keys up to date that follow from the inventory.

use etcd_cluster::connection::{Connection, DEFAULT_DIAL_SECONDS};
use etcd_errors::Failure;
use etcd_facts::{Facts, JobMember};
use etcd_host::access::read_settings;
use etcd_observed::info::InfoRequest;
use etcd_os::files::{existing, unread};
use etcd_pki::ca::{ChainExpiry, expiry};
use etcd_planner::health::{CertificateExpiry, Evidence, HostFacts, MemberDisks};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::path::{Path, PathBuf};

/// The settings of one member.
#[derive(Debug, Deserialize)]
pub struct MemberSettings {
    pub(crate) cluster: String,
    #[serde(flatten)]
    pub(crate) own: JobMember,
    password_file: PathBuf,
    /// The seconds between the checks that cost more; 0 for none.
    pub(crate) hash_interval: i64,
    pub(crate) status_dir: PathBuf,
}

/// Reads the settings of a job.
pub(crate) fn read<T: DeserializeOwned>(path: &Path) -> Result<T, Failure> {
    read_settings(path)
        .and_then(|text| Ok(serde_json::from_str(&text)?))
        .map_err(|error| Failure::io("read the settings", format!("{}: {error}", path.display())))
}

impl MemberSettings {
    /// The member's certificate.
    fn certificate(&self) -> &Path {
        Path::new(self.own.cert_file.as_ref().unwrap_or(&self.own.files.client_cert))
    }

    /// When the member's certificates expire, by their kind. Empty without TLS.
    pub(crate) fn expiries(&self) -> Vec<(&'static str, ChainExpiry)> {
        if !self.own.endpoints.first().is_some_and(|own| own.starts_with("https:")) {
            return Vec::new();
        }
        let files = [
            ("server", self.certificate(), self.own.files.ca_cert.as_ref()),
            ("peer", Path::new("/etc/etcd/peer.crt"), Path::new("/etc/etcd/peer-ca.crt")),
        ];
        files.into_iter().filter_map(|(kind, own, trusted)| Some((kind, expiry(own, trusted)?))).collect()
    }

    /// The connection as root, with a timeout in seconds.
    pub(crate) fn connection(&self, timeout: u64) -> Result<Connection, Failure> {
        let password =
            existing(read_settings(&self.password_file)).map_err(|error| unread(&self.password_file, error))?;
        Ok(Connection {
            endpoints: self.own.endpoints.clone(),
            ca_cert: Some(self.own.files.ca_cert.as_str().into()),
            client_cert: Some(self.own.files.client_cert.as_str().into()),
            client_key: Some(self.own.files.client_key.as_str().into()),
            login_user: password.as_ref().map(|_| "root".to_owned()),
            login_password: password.as_ref().map(|password| password.trim_end_matches('\n').into()),
            timeout,
            dial_timeout: DEFAULT_DIAL_SECONDS.into(),
            ..Connection::default()
        })
    }

    /// The request for the facts of the host and its cluster, as module `etcd_info` returns them.
    pub(crate) fn request(&self, connection: Connection) -> InfoRequest {
        InfoRequest {
            cert_file: self.certificate().into(),
            binary: self.own.etcd.clone(),
            data_dir: self.own.data_dir.clone(),
            wal_dir: self.own.wal_dir.clone(),
            timers: true,
            hash_dirs: vec![self.status_dir.clone(), self.own.data_dir.clone()],
            ..InfoRequest::new(connection)
        }
    }

    /// Adds the jobs, the certificates and the disk of this host.
    pub(crate) fn add_host(&self, evidence: &mut Evidence, facts: &Facts) {
        let member = &self.own.member;
        evidence.hosts = vec![HostFacts::of(member, facts)];
        evidence.has_all_hosts = evidence.members.len() == 1;

        for (kind, expiry) in self.expiries() {
            let end = expiry.certificate.min(expiry.authority.unwrap_or(i64::MAX));
            evidence.certificates.push(CertificateExpiry::at(format!("{member} ({kind})"), end, facts.clock));
        }
        if let Some(space) = facts.space {
            evidence.add_disk(MemberDisks {
                member: member.clone(),
                host: member.clone(),
                data_dir: self.own.data_dir.display().to_string(),
                wal_dir: self.own.wal_dir.as_ref().map(|path| path.display().to_string()),
                space,
                large_wal: facts.host.large_wal,
            });
        }
    }
}
