//! The keys of the configuration file. This is the one reader for all of its formats.

use etcd_catalog::Retention;
use etcd_catalog::series::Series;
use etcd_errors::{Failure, nearest};
use etcd_facts::{Job, Object};
use etcd_os::files::write_public;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// What a name in the names of files must be.
pub(crate) const WORD: &str = "must consist of letters, digits, . _ and -, and start with a letter or digit";
/// The `status_dir` that the role sets.
const INSTALLED_STATUS_DIR: &str = "/var/lib/etcd-backup";
/// Format 1 names each file of the status and of the metrics.
const FORMAT_1_KEYS: [&str; 4] = ["status_file", "metrics_file", "drill_status_file", "drill_metrics_file"];

/// What the file says.
#[serde_with::apply(
    Duration => #[serde(deserialize_with = "seconds")],
    Option<i64> => #[serde(deserialize_with = "number")],
    String => #[serde(deserialize_with = "text")],
    Option<String> => #[serde(deserialize_with = "text")],
    Vec => #[serde(deserialize_with = "list")],
)]
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(default)]
pub struct SettingsFile {
    /// The cluster's name, which is part of file names.
    pub cluster: String,
    pub(crate) member: String,
    /// Client URLs: this member's first, then the others'.
    pub(crate) endpoints: Vec<String>,
    pub(crate) ca_cert: Option<PathBuf>,
    pub(crate) client_cert: Option<PathBuf>,
    pub(crate) client_key: Option<PathBuf>,
    /// The etcd user with the role root, if authentication is on.
    pub(crate) login_user: Option<String>,
    pub(crate) password_file: Option<PathBuf>,
    /// False if the host only records.
    pub(crate) scheduled: bool,
    /// The directory for snapshots.
    pub dir: PathBuf,
    pub(crate) prefix: String,
    pub(crate) keep: Option<i64>,
    pub(crate) keep_days: Option<i64>,
    /// The destinations of copies, also those that are only read.
    #[serde(rename = "copy_to")]
    pub destinations: Vec<Value>,
    /// The keys for object stores, as a list in JSON that only root reads.
    pub(crate) credentials_file: PathBuf,
    /// Where runs report their results.
    pub(crate) status_dir: Option<PathBuf>,
    pub(crate) metrics_dir: Option<PathBuf>,
    /// The user that the scratch server of a drill runs as.
    pub(crate) user: Option<String>,
    pub(crate) etcd: String,
    /// etcdutl or etcdctl, if it is in another directory than etcd.
    pub(crate) tool: Option<PathBuf>,
    /// The time limit in seconds for one member to save, verify and copy the snapshot.
    pub(crate) timeout: Duration,
    /// Runs within this many seconds after a backup are part of the same one.
    pub(crate) window: Duration,
    /// Seconds to wait for the leader, or for a sign of life from the member that takes the snapshot.
    pub(crate) grace: Duration,
    /// The window of the recorder, in seconds.
    pub(crate) recording_keep: Duration,
}

impl Default for SettingsFile {
    fn default() -> Self {
        Self {
            cluster: String::new(),
            member: String::new(),
            endpoints: Vec::new(),
            ca_cert: None,
            client_cert: None,
            client_key: None,
            login_user: None,
            password_file: None,
            scheduled: true,
            dir: PathBuf::new(),
            prefix: "etcd".into(),
            keep: None,
            keep_days: None,
            destinations: Vec::new(),
            credentials_file: etcd_facts::BACKUP_CREDENTIALS.into(),
            status_dir: None,
            metrics_dir: None,
            user: None,
            etcd: "etcd".into(),
            tool: None,
            timeout: Duration::from_secs(600),
            window: Duration::from_secs(300),
            grace: Duration::from_secs(30),
            recording_keep: Duration::from_secs(7 * 24 * 60 * 60),
        }
    }
}

impl SettingsFile {
    /// Reads the keys, or returns a sentence for each one that is unknown, missing or of a wrong type.
    pub(crate) fn read(mut object: Object) -> Result<Self, Vec<String>> {
        upgrade_settings(&mut object);
        // Templates write an empty string for an unset key.
        object.retain(|name, value| value != "" && !value.is_null() && !FORMAT_1_KEYS.contains(&name.as_str()));
        let mut problems = [unknown(&object), missing(&object)].concat();

        match serde_path_to_error::deserialize(Value::Object(object)) {
            Ok(file) if problems.is_empty() => return Ok(file),
            Ok(_) => {}
            Err(error) => problems.push(error.to_string()),
        }
        Err(problems)
    }

    /// What a run needs to report that its configuration file is invalid, damaged or missing, as far as that can be read.
    pub(crate) fn salvage(path: &Path) -> Self {
        let text = etcd_host::access::read_settings(path).unwrap_or_default();
        let mut object: Object = serde_json::from_str(&text).unwrap_or_default();
        upgrade_settings(&mut object);

        let text = |key: &str| object.get(key).and_then(Value::as_str).filter(|text| !text.is_empty());
        let installed = (path == Job::Backup.settings_file()).then_some(INSTALLED_STATUS_DIR);
        Self {
            cluster: text("cluster").unwrap_or_default().to_owned(),
            member: text("member").unwrap_or_default().to_owned(),
            status_dir: text("status_dir").or(installed).map(PathBuf::from),
            metrics_dir: text("metrics_dir").map(PathBuf::from),
            ..Self::default()
        }
    }

    /// A sentence for each time and each name that cannot be used.
    pub(crate) fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        let times = [
            ("timeout", self.timeout),
            ("window", self.window),
            ("grace", self.grace),
            ("recording_keep", self.recording_keep),
        ];
        for (name, time) in times {
            if !matches!(u32::try_from(time.as_secs()), Ok(1..)) {
                problems.push(format!("{name} must be 1 or more"));
            }
        }
        for (name, value) in [("cluster", &self.cluster), ("member", &self.member)] {
            if !Series::is_word(value) {
                problems.push(format!("{name} {WORD}"));
            }
        }
        problems
    }

    /// Which snapshots stay on the member.
    pub(crate) fn retention(&self) -> Retention {
        let count = |number| u32::try_from(number).ok();
        Retention { keep: self.keep.and_then(count), days: self.keep_days.and_then(count), tiers: [0; 4] }
    }

    /// The file with this name among the results of runs. The command line has none.
    #[must_use]
    pub fn status_file(&self, name: &str) -> Option<PathBuf> {
        Some(self.status_dir.as_ref()?.join(name))
    }

    /// Writes a record as world-readable JSON, if there is a directory for results.
    pub(crate) fn write_status(&self, name: &str, record: &impl Serialize) -> Result<(), Failure> {
        self.status_file(name).map_or(Ok(()), |file| write_public(&file, format!("{:#}\n", json!(record))))
    }

    /// Writes the metrics of a job, if there is a directory for them.
    pub(crate) fn write_metrics(&self, job: Job, text: &str) -> Result<(), Failure> {
        self.metrics_dir.as_ref().map_or(Ok(()), |dir| write_public(&dir.join(job.spec().metrics), text))
    }
}

/// Adds the keys that settings of format 1 lack: the directories of the files that they name.
pub fn upgrade_settings(object: &mut Object) {
    for (file, directory) in [("status_file", "status_dir"), ("metrics_file", "metrics_dir")] {
        if let Some(parent) = object.get(file).and_then(|file| Path::new(file.as_str()?).parent()) {
            object.insert(directory.into(), json!(parent));
        }
    }
}

fn unknown(object: &Object) -> Vec<String> {
    let known = json!(SettingsFile::default());
    let names = || known.as_object().into_iter().flat_map(Object::keys).map(String::as_str);
    let unknown = object.keys().filter(|name| known.get(name).is_none());
    let problems = unknown.map(|name| match nearest(name, names()) {
        Some(meant) => format!("{name} is unknown, did you mean {meant}?"),
        None => format!("{name} is unknown"),
    });
    problems.collect()
}

fn missing(object: &Object) -> Vec<String> {
    let has = |name: &str| object.contains_key(name);
    let required = ["cluster", "member", "endpoints", "dir"].into_iter().filter(|name| !has(name));
    let mut problems = Vec::from_iter(required.map(|name| format!("{name} is required")));

    for [one, other] in [["client_cert", "client_key"], ["login_user", "password_file"]] {
        if has(one) != has(other) {
            problems.push(format!("{one}, {other} are required together"));
        }
    }
    if !has("status_dir") {
        problems.push("one of status_dir, status_file is required".into());
    }
    problems
}

/// With ansible-core up to 2.18, templates wrote numbers as strings.
fn number<'de, D: Deserializer<'de>, T: DeserializeOwned>(input: D) -> Result<T, D::Error> {
    let value = Value::deserialize(input)?;
    let parsed = value.as_str().and_then(|text| text.trim().parse::<i64>().ok());
    T::deserialize(parsed.map_or(value, Value::from)).map_err(Error::custom)
}

/// A negative number is as invalid as 0.
fn seconds<'de, D: Deserializer<'de>>(input: D) -> Result<Duration, D::Error> {
    number(input).map(|seconds: i64| Duration::from_secs(seconds.try_into().unwrap_or(0)))
}

/// Templates wrote a name of digits as a number.
fn text<'de, D: Deserializer<'de>, T: DeserializeOwned>(input: D) -> Result<T, D::Error> {
    let value = Value::deserialize(input)?;
    T::deserialize(if value.is_number() { value.to_string().into() } else { value }).map_err(Error::custom)
}

/// As in Ansible, a string with commas is a list.
fn list<'de, D: Deserializer<'de>, T: DeserializeOwned>(input: D) -> Result<T, D::Error> {
    let items = match Value::deserialize(input)? {
        Value::String(text) => text.split(',').map(str::trim).collect(),
        object @ Value::Object(_) => json!([object]),
        other => other,
    };
    T::deserialize(items).map_err(Error::custom)
}
