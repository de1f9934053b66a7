//! The program's configuration file: a JSON object, written by the role.

use crate::settings_file::{SettingsFile, WORD};
use etcd_catalog::Retention;
use etcd_catalog::series::Series;
use etcd_cluster::connection::Connection;
use etcd_errors::{Failure, Setting};
use etcd_facts::Object;
use etcd_facts::backup::{BACKUP_STATUS, Backup};
use etcd_host::running;
use etcd_stores::{Credentials, Destination, Store, StoreAccess};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The program's name, on which the multi-call executable dispatches.
pub const NAME: &str = "etcd-backup";

/// What takes the place of the configuration file.
#[derive(Debug)]
pub struct DirectSettings {
    /// The name in the names of files.
    pub cluster: String,
    /// How to reach it. Its timeout is that for saving and copying a snapshot.
    pub connection: Connection,
    /// The absolute directory of this machine that is written first.
    pub dir: PathBuf,
    /// The destinations, as in `etcd_backup_copy_to`.
    pub copy_to: Vec<Value>,
    /// The keys for buckets.
    pub credentials: Vec<Credentials>,
    /// How many snapshots to keep. Without this and the next, none is deleted.
    pub keep: Option<u32>,
    /// For how many days.
    pub keep_days: Option<u32>,
    /// The window of a recording, if it is not the usual one.
    pub recording_keep: Option<Duration>,
}

/// The settings, checked, and what follows from them.
#[derive(Clone, Debug, derive_more::Deref)]
pub struct Config {
    #[deref]
    pub(crate) settings: SettingsFile,
    /// The file that they were read from. The command line has none.
    pub(crate) path: Option<PathBuf>,
    /// Without the password, which is read for each connection.
    pub(crate) connection: Connection,
    /// The keys for buckets, instead of those in `credentials_file`.
    credentials: Option<Vec<Credentials>>,
    /// The destinations that receive copies.
    pub(crate) copy_to: Vec<Destination>,
    /// What is wrong with the other items of `copy_to`. They fail a backup only after the snapshot is saved and copied.
    pub(crate) unusable: Vec<String>,
}

impl Config {
    /// Reads and checks the file.
    ///
    /// # Errors
    ///
    /// All problems with it, by option.
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let name = path.display();
        let text =
            etcd_host::access::read_settings(path).map_err(|error| Failure::io(format_args!("read {name}"), error))?;
        let object = match serde_json::from_str(&text) {
            Ok(Value::Object(object)) => object,
            Ok(_) => return Err(Failure::invalid_option(format!("{name} does not contain a JSON object"))),
            Err(error) => return Err(Failure::invalid_option(format!("{name} is not valid JSON: {error}"))),
        };
        let mut config = Self::check(object).map_err(|failure| failure.context(name))?;
        config.path = Some(path.to_owned());
        running::prefer_running(&config.settings.member, &mut config.connection.endpoints);
        Ok(config)
    }

    /// Options of the snapshots are checked when one is saved.
    fn check(object: Object) -> Result<Self, Failure> {
        Self::of(SettingsFile::read(object).map_err(|problems| invalid(&problems))?)
    }

    fn of(settings: SettingsFile) -> Result<Self, Failure> {
        let problems = settings.problems();
        if !problems.is_empty() {
            return Err(invalid(&problems));
        }

        let connection = Connection {
            endpoints: settings.endpoints.clone(),
            ca_cert: settings.ca_cert.clone(),
            client_cert: settings.client_cert.clone(),
            client_key: settings.client_key.clone(),
            login_user: settings.login_user.clone(),
            timeout: settings.timeout.as_secs(),
            dial_timeout: 5,
            ..Connection::default()
        };
        let (copy_to, unusable) = etcd_stores::read_destinations("copy_to", &settings.destinations);
        Ok(Self { settings, path: None, connection, credentials: None, copy_to, unusable })
    }

    /// The configuration of the command line. It has no file, and writes no status.
    pub(crate) fn given(given: DirectSettings) -> Result<Self, Failure> {
        let DirectSettings { cluster, connection, dir, copy_to, credentials, keep, keep_days, recording_keep } = given;
        if !Series::is_word(&cluster) {
            return Err(Failure::invalid_option(format!("{} {WORD}", Setting::Cluster)));
        }
        let (copy_to, mut problems) = etcd_stores::read_destinations(&Setting::CopyTo.to_string(), &copy_to);
        if !problems.is_empty() {
            return Err(Failure::invalid_option(problems.remove(0)));
        }

        let usual = SettingsFile::default();
        let checked = Self::of(SettingsFile {
            cluster,
            member: "unknown".into(),
            dir,
            keep: keep.map(i64::from),
            keep_days: keep_days.map(i64::from),
            timeout: Duration::from_secs(connection.timeout),
            recording_keep: recording_keep.unwrap_or(usual.recording_keep),
            ..usual
        })?;
        Ok(Self { connection, copy_to, credentials: Some(credentials), ..checked })
    }

    /// Whether any place has a retention.
    pub(crate) fn deletes_snapshots(&self) -> bool {
        self.retention() != Retention::default() || self.copy_to.iter().any(|copies| retention_of(copies).is_some())
    }

    /// The cluster's last backup, as far as this host knows.
    pub(crate) fn last_backup(&self) -> Option<Backup> {
        etcd_snapshots::status::last_backup(&self.status_file(BACKUP_STATUS)?)
    }

    /// How to reach the cluster, with the configured time limit.
    ///
    /// # Errors
    ///
    /// Kind `io` when the password cannot be read.
    pub fn connection(&self) -> Result<Connection, Failure> {
        let Some(path) = &self.password_file else { return Ok(self.connection.clone()) };
        let password = etcd_host::access::read_settings(path)
            .map_err(|error| Failure::io(format_args!("read the password in {}", path.display()), error))?;
        // Like a shell, ignore newlines at the end.
        Ok(Connection { login_password: Some(password.trim_end_matches('\n').into()), ..self.connection.clone() })
    }

    /// The keys for object stores.
    ///
    /// # Errors
    ///
    /// If their file cannot be read.
    pub fn credentials(&self) -> Result<Vec<Credentials>, Failure> {
        self.credentials.clone().map_or_else(|| Credentials::read(&self.credentials_file), Ok)
    }

    /// The keys that a destination may need. A file that is invalid concerns only the stores that take keys.
    pub(crate) fn credentials_for(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure> {
        if destination.place.takes_login() { self.credentials() } else { Ok(Vec::new()) }
    }

    /// The store of a destination, for calls that take this long together.
    pub(crate) fn store(&self, destination: &Destination, timeout: Duration) -> Result<Box<dyn Store>, Failure> {
        let credentials = self.credentials_for(destination)?;
        let access =
            StoreAccess { scratch: &self.dir, writer: Some(&self.member), ..StoreAccess::new(&credentials, timeout) };
        etcd_stores::open(&destination.place, access)
    }

    /// The cluster's name with part of its ID. It distinguishes the files of clusters with the same name, such as a recreated one, or
    /// one of another site with the same destination for copies.
    pub(crate) fn label(&self, cluster_id: u64) -> String {
        format!("{}-{:08x}", self.cluster, cluster_id >> 32)
    }

    /// The files of the cluster with that ID.
    pub(crate) fn series(&self, cluster_id: u64) -> Series {
        Series::new(&self.prefix, &self.label(cluster_id))
    }
}

/// The retention that a destination has of its own.
pub(crate) fn retention_of(destination: &Destination) -> Option<Retention> {
    let own = Retention { keep: destination.keep, days: destination.keep_days, tiers: destination.tiers };
    Some(own).filter(|own| *own != Retention::default())
}

fn invalid(problems: &[String]) -> Failure {
    Failure::invalid_option(format!("invalid options of {NAME}: {}", problems.join("; ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn check(more: Value) -> Result<Config, String> {
        let mut object = json!({ "cluster": "main", "member": "etcd-1", "endpoints": ["https://10.0.0.1:2379"],
            "dir": "/var/backups/etcd", "status_dir": "/var/lib/etcd-backup" });
        object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        Config::check(object.as_object().unwrap().clone()).map_err(|failure| failure.msg)
    }

    #[test]
    fn defaults() {
        let config = check(json!({ "keep_days": "", "metrics_dir": "" })).unwrap();
        assert_eq!((config.prefix.as_str(), config.retention()), ("etcd", Retention::default()));
        assert_eq!(config.metrics_dir, None);
        let seconds = [config.timeout, config.window, config.grace].map(|time| time.as_secs());
        assert_eq!(seconds, [600, 300, 30]);
    }

    #[test]
    fn the_files_of_all_formats_open() {
        for path in etcd_releases::written("etc/etcd/backup.json").unwrap() {
            let object = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
            assert!(Config::check(object).unwrap().status_file(BACKUP_STATUS).is_some(), "{}", path.display());
        }
        let config = check(json!({ "cluster": 7, "keep": "100", "timeout": "60" })).unwrap();
        assert_eq!((config.cluster.as_str(), config.retention().keep, config.timeout.as_secs()), ("7", Some(100), 60));
    }

    #[test]
    fn an_invalid_destination_leaves_the_others() {
        let config = check(json!({ "copy_to": ["backups", "/mnt/nas"] })).unwrap();
        assert!(config.unusable[0].starts_with(r#"copy_to has "backups", but must have absolute directories"#));
        assert_eq!(config.copy_to.len(), 1);
    }

    #[test_case(json!({ "keeps": 3 }), "keeps is unknown, did you mean keep?"; "unknown")]
    #[test_case(json!({ "member": null }), "member is required"; "missing")]
    #[test_case(json!({ "login_user": "root" }), "login_user, password_file are required together"; "one of two")]
    #[test_case(json!({ "status_dir": null }), "one of status_dir, status_file is required"; "no status")]
    #[test_case(json!({ "keep": "many" }), "keep: invalid type"; "type")]
    #[test_case(json!({ "grace": -1 }), "grace must be 1 or more"; "grace")]
    fn problems_are_reported(more: Value, wanted: &str) {
        let problem = check(more).unwrap_err();
        assert!(problem.starts_with("invalid options of etcd-backup: ") && problem.contains(wanted), "{problem}");
    }
}
