//! The settings on which the installation of a job depends. Its program reads all of them into a type of its own.

use etcd_errors::Failure;
use etcd_facts::Object;
use serde::Deserialize;
use serde_json::Value;
use std::path::PathBuf;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Values {
    /// The directory of its snapshots.
    pub dir: Option<PathBuf>,
    /// The directory of its results.
    pub status_dir: Option<PathBuf>,
    /// The directory of its metrics.
    pub metrics_dir: Option<PathBuf>,
    /// Its time limit on one member, in seconds.
    pub timeout: Option<u64>,
    /// The destinations of its copies.
    pub copy_to: Vec<Value>,
}

impl Values {
    /// An empty string stands for an unset key.
    pub(crate) fn of(keys: &Object) -> Result<Self, Failure> {
        let set = keys.clone().into_iter().filter(|(_, value)| value != "");
        serde_path_to_error::deserialize(Value::from_iter(set)).map_err(|error| {
            Failure::invalid_option(format!(
                "an installed setting is invalid ({error}): set its variable in the inventory"
            ))
        })
    }
}
