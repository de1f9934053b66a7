//! The keys of the configuration file. This is the one reader for all of its formats.

use etcd_errors::nearest;
use etcd_facts::Object;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use std::path::PathBuf;

/// What the file says, before it is checked.
#[serde_with::apply(
    i64 => #[serde(deserialize_with = "number")],
    Option<i64> => #[serde(deserialize_with = "number")],
    String => #[serde(deserialize_with = "text")],
    Option<String> => #[serde(deserialize_with = "text")],
    Vec => #[serde(deserialize_with = "list")],
)]
#[derive(Debug, Deserialize, Serialize)]
#[serde(default)]
pub(crate) struct SettingsFile {
    /// The cluster's name, which is part of file names.
    pub(crate) cluster: String,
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
    pub(crate) dir: PathBuf,
    pub(crate) prefix: String,
    pub(crate) keep: Option<i64>,
    pub(crate) keep_days: Option<i64>,
    /// The destinations of copies, as [`etcd_stores::read_destinations`] reads them.
    pub(crate) copy_to: Vec<Value>,
    /// The keys for object stores, as a list in JSON that only root reads.
    pub(crate) credentials_file: PathBuf,
    status_dir: Option<PathBuf>,
    metrics_dir: Option<PathBuf>,
    // Format 1 names each file of those directories.
    status_file: Option<PathBuf>,
    metrics_file: Option<PathBuf>,
    drill_status_file: Option<PathBuf>,
    drill_metrics_file: Option<PathBuf>,
    /// The user that the scratch server of a drill runs as.
    pub(crate) user: Option<String>,
    pub(crate) etcd: String,
    /// etcdutl or etcdctl, if it is in another directory than etcd.
    pub(crate) tool: Option<PathBuf>,
    /// The time limit in seconds for one member to save, verify and copy the snapshot.
    pub(crate) timeout: i64,
    /// Runs within this many seconds after a backup are part of the same one.
    pub(crate) window: i64,
    /// Seconds to wait for the leader, or for a sign of life from the member that takes the snapshot.
    pub(crate) grace: i64,
    /// The window of the recorder, in seconds.
    pub(crate) recording_keep: i64,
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
            copy_to: Vec::new(),
            credentials_file: etcd_facts::BACKUP_CREDENTIALS.into(),
            status_dir: None,
            metrics_dir: None,
            status_file: None,
            metrics_file: None,
            drill_status_file: None,
            drill_metrics_file: None,
            user: None,
            etcd: "etcd".into(),
            tool: None,
            timeout: 600,
            window: 300,
            grace: 30,
            recording_keep: 7 * 24 * 60 * 60,
        }
    }
}

impl SettingsFile {
    /// Reads the keys, or returns a sentence for each one that is unknown, missing or of a wrong type.
    pub(crate) fn read(mut object: Object) -> Result<Self, Vec<String>> {
        // Templates write an empty string for an unset key.
        object.retain(|_, value| value != "" && !value.is_null());
        let mut problems = [unknown(&object), missing(&object)].concat();

        match serde_path_to_error::deserialize(Value::Object(object)) {
            Ok(file) if problems.is_empty() => return Ok(file),
            Ok(_) => {}
            Err(error) => problems.push(error.to_string()),
        }
        Err(problems)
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
    if !has("status_dir") && !has("status_file") {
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
