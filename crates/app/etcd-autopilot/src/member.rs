//! `/etc/etcd/autopilot.json`. Runs of role `etcd` keep those keys up to date that follow from the inventory.

use etcd_cluster::connection::{Connection, DEFAULT_DIAL_SECONDS};
use etcd_errors::Failure;
use etcd_facts::autopilot::AUTOPILOT_DIR;
use etcd_facts::{Facts, JobMember};
use etcd_host::access::read_settings;
use etcd_observed::info::InfoRequest;
use etcd_os::files::{existing, unread};
use etcd_pki::ca::{ChainExpiry, expiry};
use etcd_planner::health::{CertificateExpiry, Evidence, HostFacts, MemberDisks};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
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
    /// `etcd_autopilot`. Like the other variables, it is an empty string if it is not set.
    #[serde(default)]
    mode: Value,
    #[serde(default, deserialize_with = "is_true")]
    pub(crate) exports: bool,
    metrics_dir: PathBuf,
    #[serde(default)]
    defrag_schedule: Value,
    /// The percentage of a database that has to be unused for a scheduled defragmentation, and the bytes.
    #[serde(default)]
    pub(crate) unused_above: u64,
    #[serde(default)]
    pub(crate) unused_bytes: u64,
}

fn is_true<'de, D: Deserializer<'de>>(value: D) -> Result<bool, D::Error> {
    Ok(Value::deserialize(value)? == true)
}

impl MemberSettings {
    /// Also reads the `metrics.json` of earlier releases, whose timer lasts until a run replaces it, and only exports the status.
    pub(crate) fn read(path: &Path) -> Result<Self, Failure> {
        let read = read_settings(path).and_then(|text| Ok(serde_json::from_str::<Self>(&text)?));
        let settings =
            read.map_err(|error| Failure::io("read the settings", format!("{}: {error}", path.display())))?;
        if settings.mode.is_null() {
            return Ok(Self { mode: "observe".into(), exports: true, status_dir: AUTOPILOT_DIR.into(), ..settings });
        }
        Ok(settings)
    }

    /// Whether it repairs. `None` if the inventory does not say.
    pub(crate) fn repairs(&self) -> Option<bool> {
        (self.mode != "").then_some(self.mode == true)
    }

    pub(crate) fn metrics_dir(&self) -> Option<&Path> {
        Some(self.metrics_dir.as_path()).filter(|path| !path.as_os_str().is_empty())
    }

    pub(crate) fn defrag_schedule(&self) -> Option<&str> {
        self.defrag_schedule.as_str().filter(|schedule| !schedule.is_empty())
    }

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_metrics_of_earlier_releases_go_on_and_repair_nothing() {
        let files = etcd_releases::written("etc/etcd/metrics.json").unwrap();
        assert!(files.len() >= 3);
        for settings in files.iter().map(|file| MemberSettings::read(file).unwrap()) {
            assert_eq!((settings.exports, settings.repairs()), (true, Some(false)));
            assert_eq!(
                (settings.metrics_dir(), settings.defrag_schedule()),
                (Some(Path::new("/var/lib/metrics")), None)
            );
        }
    }
}
