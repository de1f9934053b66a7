//! The program's configuration file: a JSON object, written by the role.

use crate::destinations::retention_of;
use crate::direct::Given;
use crate::reports::Reports;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Rule, Support, read_arguments};
use etcd_catalog::Retention;
use etcd_catalog::series::Series;
use etcd_cluster::connection::Connection;
use etcd_errors::{Failure, Setting};
use etcd_facts::Object;
use etcd_host::running;
use etcd_stores::{Access, Credentials, Destination, Store};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The program's name, on which the multi-call executable dispatches.
pub const NAME: &str = "etcd-backup";

/// What a name in the names of files must be.
const WORD: &str = "must consist of letters, digits, . _ and -, and start with a letter or digit";

const OPTIONS: &[Opt] = &[
    // The cluster's name, which is part of file names.
    Opt::new("cluster", Kind::Str, &[]).required(),
    // This member's name.
    Opt::new("member", Kind::Str, &[]).required(),
    // Client URLs: this member's first, then the others'.
    Opt::new("endpoints", Kind::List(&Kind::Str), &[]).required(),
    // The certificate authority of the members, the client certificate, and its key.
    Opt::new("ca_cert", Kind::Path, &[]),
    Opt::new("client_cert", Kind::Path, &[]),
    Opt::new("client_key", Kind::Path, &[]),
    // The etcd user, which has the role root, if authentication is on; and the file with the password.
    Opt::new("login_user", Kind::Str, &[]),
    Opt::new(etcd_facts::Job::SCHEDULED, Kind::Bool, &[]),
    Opt::new("password_file", Kind::Path, &[]),
    // The directory for snapshots, the prefix of their names, how many to keep, and for how many days.
    Opt::new("dir", Kind::Path, &[]).required(),
    Opt::new("prefix", Kind::Str, &[]).default(Default::Str("etcd")),
    Opt::new("keep", Kind::Int, &[]),
    Opt::new("keep_days", Kind::Int, &[]),
    // Destinations of copies: a directory that is a mount point, {path, anywhere: true} for any other, [USER@]HOST:/DIR,
    // s3://BUCKET/PREFIX. See `Destination`.
    Opt::new("copy_to", Kind::List(&Kind::Raw), &[]),
    // The keys for object stores, as a list in JSON that only root reads.
    Opt::new("credentials_file", Kind::Path, &[]).default(Default::Str(etcd_facts::BACKUP_CREDENTIALS)),
    // The directories for the status of backups and drills, as JSON and as metrics.
    Opt::new("status_dir", Kind::Path, &[]),
    Opt::new("metrics_dir", Kind::Path, &[]),
    // The same files one by one, as in configurations that release 0.1 wrote.
    Opt::new("status_file", Kind::Path, &[]),
    Opt::new("metrics_file", Kind::Path, &[]),
    Opt::new("drill_status_file", Kind::Path, &[]),
    Opt::new("drill_metrics_file", Kind::Path, &[]),
    // For drills: the user that etcd runs as, etcd itself, and etcdutl or etcdctl, if it is in another directory.
    Opt::new("user", Kind::Str, &[]),
    Opt::new("etcd", Kind::Str, &[]).default(Default::Str("etcd")),
    Opt::new("tool", Kind::Path, &[]),
    // The time limit in seconds for one member to save, verify and copy the snapshot.
    Opt::new("timeout", Kind::Int, &[]).default(Default::Int(600)),
    // Runs within this many seconds after a backup are part of the same one.
    Opt::new("window", Kind::Int, &[]).default(Default::Int(300)),
    // Seconds to wait for the leader, or for a sign of life from the member that takes the snapshot.
    Opt::new("grace", Kind::Int, &[]).default(Default::Int(30)),
    // The window of the recorder, in seconds.
    Opt::new("recording_keep", Kind::Int, &[]).default(Default::Int(7 * 24 * 60 * 60)),
];

/// The table of the keys.
pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: NAME,
    summary: "Takes a snapshot of the cluster, on one member of those where it is called",
    options: OPTIONS,
    rules: &[
        Rule::RequiredTogether(&["client_cert", "client_key"]),
        Rule::RequiredTogether(&["login_user", "password_file"]),
        Rule::RequiredOneOf(&["status_dir", "status_file"]),
    ],
    check_mode: Support::NotApplicable,
    diff_mode: Support::NotApplicable,
    ..ModuleSpec::EMPTY
};

/// The configuration, checked.
#[serde_with::apply(Duration => #[serde(deserialize_with = "seconds")])]
#[derive(Clone, Debug, Deserialize)]
pub struct Config {
    /// The name of the cluster.
    pub cluster: String,
    pub(crate) member: String,
    /// The configuration file of a member that the collection manages, beside this one.
    #[serde(skip)]
    pub(crate) member_file: Option<PathBuf>,
    /// Without the password, which is read for each connection.
    connection: Connection,
    password_file: Option<PathBuf>,
    credentials_file: PathBuf,
    /// The keys for buckets, instead of that file.
    #[serde(skip)]
    credentials: Option<Vec<Credentials>>,
    /// The directory for snapshots.
    pub dir: PathBuf,
    pub(crate) prefix: String,
    #[serde(skip)]
    pub(crate) retention: Retention,
    #[serde(skip)]
    pub(crate) copy_to: Vec<Destination>,
    /// All items of `copy_to`, also those that are only read.
    #[serde(skip)]
    pub destinations: Vec<Value>,
    /// What is wrong with the other items of `copy_to`. They fail a backup only after the snapshot is saved and copied.
    #[serde(skip)]
    pub(crate) unusable: Vec<String>,
    #[serde(skip)]
    pub(crate) reports: Reports,
    pub(crate) user: Option<String>,
    pub(crate) etcd: String,
    pub(crate) tool: Option<PathBuf>,
    pub(crate) timeout: Duration,
    pub(crate) window: Duration,
    pub(crate) grace: Duration,
    pub(crate) recording_keep: Duration,
    /// False if the host only records.
    pub(crate) is_scheduled: bool,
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
        config.member_file = Some(path.with_file_name("etcd.conf"));
        running::prefer_running(&config.member, &mut config.connection.endpoints);
        Ok(config)
    }

    /// Options of the snapshots are checked when one is saved.
    fn check(mut object: Object) -> Result<Self, Failure> {
        // Templates write an empty string for an unset option.
        object.retain(|_, value| value != "");
        let given = read_arguments(&SPEC, object).0?.options;
        let mut problems = Vec::new();
        for name in ["timeout", "window", "grace", "recording_keep"] {
            if count(&given, name).unwrap_or(0) == 0 {
                problems.push(format!("{name} must be 1 or more"));
            }
        }
        let is_scheduled = given.get(etcd_facts::Job::SCHEDULED).is_none_or(|value| value != false);
        let retention = Retention { keep: count(&given, "keep"), days: count(&given, "keep_days"), tiers: [0; 4] };
        let items = given.get("copy_to").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
        let (copy_to, unusable) = etcd_stores::read_destinations("copy_to", items);
        for name in ["cluster", "member"] {
            if !given.get(name).and_then(Value::as_str).is_some_and(Series::is_word) {
                problems.push(format!("{name} {WORD}"));
            }
        }
        if !problems.is_empty() {
            return Err(Failure::invalid_option(format!("invalid options of {NAME}: {}", problems.join("; "))));
        }

        let mut fields = Value::from(given.clone());
        fields["connection"] = fields.clone();
        fields["connection"]["dial_timeout"] = 5.into();
        fields["is_scheduled"] = is_scheduled.into();
        let read = Self::deserialize(fields)
            .map_err(|error| Failure::invalid_option(format!("invalid options of {NAME}: {error}")))?;
        Ok(Self { reports: Reports::of(&given), retention, copy_to, destinations: items.to_vec(), unusable, ..read })
    }

    /// That of the command line. It has no file, and writes no status.
    pub(crate) fn given(given: Given) -> Result<Self, Failure> {
        let Given { cluster, connection, dir, copy_to, credentials, keep, keep_days, recording_keep } = given;
        if !Series::is_word(&cluster) {
            return Err(Failure::invalid_option(format!("{} {WORD}", Setting::Cluster)));
        }
        let (copy_to, mut problems) = etcd_stores::read_destinations(&Setting::CopyTo.to_string(), &copy_to);
        if !problems.is_empty() {
            return Err(Failure::invalid_option(problems.remove(0)));
        }

        let named = json!({
            "cluster": cluster, "member": "unknown", "endpoints": connection.endpoints, "dir": dir, "status_dir": dir, "keep": keep,
            "keep_days": keep_days, "timeout": connection.timeout, "recording_keep": recording_keep.map(|keep| keep.as_secs()),
        });
        let checked = Self::check(named.as_object().cloned().unwrap_or_default())?;
        Ok(Self { connection, copy_to, credentials: Some(credentials), reports: Reports::default(), ..checked })
    }

    /// Whether any place has a retention.
    pub(crate) fn deletes_snapshots(&self) -> bool {
        self.retention != Retention::default() || self.copy_to.iter().any(|copies| retention_of(copies).is_some())
    }

    /// Tries the member at this endpoint first.
    pub(crate) fn prefer(&mut self, endpoint: &str) {
        self.connection.endpoints.insert(0, endpoint.to_owned());
    }

    /// The file in which backups report their results.
    #[must_use]
    pub fn status_file(&self) -> Option<&Path> {
        self.reports.backup.status.as_deref()
    }

    /// The same for the recorder.
    #[must_use]
    pub fn recorder_status_file(&self) -> Option<&Path> {
        self.reports.recorder.status.as_deref()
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

    /// Those that a destination may need. A file that is invalid concerns only buckets.
    pub(crate) fn credentials_for(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure> {
        if destination.place.is_bucket() { self.credentials() } else { Ok(Vec::new()) }
    }

    /// The store of a destination, for calls that take this long together.
    pub(crate) fn store(&self, destination: &Destination, timeout: Duration) -> Result<Box<dyn Store>, Failure> {
        let credentials = self.credentials_for(destination)?;
        let access = Access { scratch: &self.dir, writer: Some(&self.member), ..Access::new(&credentials, timeout) };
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

fn seconds<'de, D: Deserializer<'de>>(number: D) -> Result<Duration, D::Error> {
    u64::deserialize(number).map(Duration::from_secs)
}

fn count(given: &Object, name: &str) -> Option<u32> {
    given.get(name).and_then(Value::as_u64).and_then(|number| u32::try_from(number).ok())
}

#[cfg(test)]
mod tests {
    use super::*;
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
        assert_eq!((config.prefix.as_str(), config.retention), ("etcd", Retention::default()));
        assert_eq!(config.reports.backup.metrics, None);
        let seconds = [config.timeout, config.window, config.grace].map(|time| time.as_secs());
        assert_eq!(seconds, [600, 300, 30]);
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
    #[test_case(json!({ "grace": -1 }), "grace must be 1 or more"; "grace")]
    fn problems_are_reported(more: Value, wanted: &str) {
        let problem = check(more).unwrap_err();
        assert!(problem.starts_with("invalid options of etcd-backup: ") && problem.contains(wanted), "{problem}");
    }
}
