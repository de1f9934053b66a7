//! `/etc/etcd/metrics.json`. Runs of role `etcd` keep those keys up to date that follow from the inventory.

use etcd_cluster::connection::{Connection, DEFAULT_DIAL_SECONDS};
use etcd_errors::Failure;
use etcd_facts::{Facts, Job, JobMember};
use etcd_host::access::read_settings;
use etcd_observed::info;
use etcd_os::files::{existing, unread};
use etcd_pki::ca::{ChainExpiry, expiry};
use serde::Deserialize;
use std::path::{Path, PathBuf};

/// The settings of one member.
#[derive(Debug, Deserialize)]
pub(crate) struct Settings {
    pub cluster: String,
    #[serde(flatten)]
    pub own: JobMember,
    pub password_file: PathBuf,
    /// The seconds between the checks that cost more; 0 for none.
    pub hash_interval: i64,
    pub status_dir: PathBuf,
    pub metrics_dir: PathBuf,
}

/// The checks that cost too much for each minute.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Extent {
    /// Each member reads all its keys for that.
    pub hashes: bool,
    /// etcd logs a warning for each login that it rejects.
    pub logins: bool,
}

impl Settings {
    /// `None` if the file does not exist.
    pub(crate) fn read(path: &Path) -> Result<Option<Self>, Failure> {
        existing(read_settings(path).and_then(|text| Ok(serde_json::from_str(&text)?)))
            .map_err(|error| Failure::io("read the settings", format!("{}: {error}", path.display())))
    }

    /// The member's certificate.
    pub(crate) fn certificate(&self) -> &Path {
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

    /// The file with the metrics.
    pub(crate) fn file(&self) -> PathBuf {
        self.metrics_dir.join(Job::Metrics.spec().metrics)
    }

    /// The facts of the host and its cluster, as module `etcd_info` returns them.
    pub(crate) fn observe(&self, extent: Extent) -> Result<Facts, Failure> {
        let password =
            existing(read_settings(&self.password_file)).map_err(|error| unread(&self.password_file, error))?;
        let connection = Connection {
            endpoints: self.own.endpoints.clone(),
            ca_cert: Some(self.own.files.ca_cert.as_str().into()),
            client_cert: Some(self.own.files.client_cert.as_str().into()),
            client_key: Some(self.own.files.client_key.as_str().into()),
            login_user: password.as_ref().map(|_| "root".to_owned()),
            login_password: password.as_ref().map(|password| password.trim_end_matches('\n').into()),
            timeout: if extent.hashes { 180 } else { 20 },
            dial_timeout: DEFAULT_DIAL_SECONDS.into(),
            ..Connection::default()
        };
        info::observe(&mut info::InfoRequest {
            cert_file: self.certificate().into(),
            binary: self.own.etcd.clone(),
            data_dir: self.own.data_dir.clone(),
            wal_dir: self.own.wal_dir.clone(),
            timers: true,
            hash: extent.hashes,
            hash_dirs: vec![self.status_dir.clone(), self.own.data_dir.clone()],
            logins: extent.logins,
            ..info::InfoRequest::new(connection)
        })
    }
}
