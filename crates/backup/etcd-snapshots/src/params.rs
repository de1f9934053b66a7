//! The options of the state `saved`, and their checks.

use crate::choose::From;
use etcd_catalog::Retention;
use etcd_catalog::series::Series;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_os::files::read_mode;
use serde::Deserialize;
use serde_json::Value;
use std::path::{Component, PathBuf};

/// The options.
#[derive(Debug, Deserialize)]
pub struct Save {
    #[serde(flatten)]
    pub(crate) connection: Connection,
    pub(crate) path: Option<PathBuf>,
    dir: Option<PathBuf>,
    pub(crate) prefix: String,
    pub(crate) cluster_name: Option<String>,
    pub(crate) from: From,
    keep: Option<i64>,
    keep_days: Option<i64>,
    mode: Value,
    pub(crate) force: bool,
}

/// The checked options of the state `saved`.
#[derive(Clone, Debug)]
pub(crate) struct Wanted {
    /// The file or the directory.
    pub(crate) path: PathBuf,
    pub(crate) retention: Retention,
    pub(crate) mode: u32,
}

impl Save {
    /// Saves the member at the first endpoint to a new file in the directory, and deletes none.
    #[must_use]
    pub fn in_dir(connection: Connection, dir: PathBuf, prefix: String, cluster_name: String) -> Self {
        Self {
            connection,
            path: None,
            dir: Some(dir),
            prefix,
            cluster_name: Some(cluster_name),
            from: From::First,
            keep: None,
            keep_days: None,
            mode: "0600".into(),
            force: false,
        }
    }

    /// The checked options of the state `saved`.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`, with all problems that do not depend on the host or the cluster.
    pub(crate) fn wanted(&self) -> Result<Wanted, Failure> {
        let mut problems = Vec::new();
        let is_file = self.path.is_some();
        let given = self.path.as_ref().or(self.dir.as_ref()).cloned().unwrap_or_default();
        let path: PathBuf = given.components().collect();
        let up = path.components().any(|part| part == Component::ParentDir);
        if !path.is_absolute() || up || (is_file && path.file_name().is_none()) {
            let name = if is_file { "path" } else { "dir" };
            problems.push(format!("{name} must be absolute and without .., got {}", given.display()));
        }
        for (name, word) in [("prefix", Some(&self.prefix)), ("cluster_name", self.cluster_name.as_ref())] {
            if word.is_some_and(|word| !Series::is_word(word)) {
                problems.push(format!("{name} must be letters, digits, . _ and -, and begin with a letter or digit"));
            }
        }
        let mut at_least_one = |name: &str, number: Option<i64>| {
            let count = number.map(|number| u32::try_from(number).unwrap_or(0));
            if count == Some(0) {
                problems.push(format!("{name} must be 1 or more, got {}", number.unwrap_or(0)));
            }
            if count.is_some() && is_file {
                problems.push(format!("{name} requires dir, because path is a single file"));
            }
            count
        };
        let retention = Retention {
            keep: at_least_one("keep", self.keep),
            days: at_least_one("keep_days", self.keep_days),
            tiers: [0; 4],
        };
        if self.force && self.from != From::First {
            problems.push("force requires from: first, which selects the member whose data to save".to_owned());
        }
        let mode = mode_of(&self.mode).unwrap_or_else(|problem| {
            problems.push(problem);
            0
        });
        if problems.is_empty() {
            return Ok(Wanted { path, retention, mode });
        }
        let msg = format!("invalid options of etcd_snapshot: {}; nothing was saved", problems.join("; "));
        Err(Failure::invalid_option(msg))
    }
}

/// The permissions of a snapshot.
fn mode_of(value: &Value) -> Result<u32, String> {
    match read_mode(value).map_err(|problem| format!("mode {problem}"))? {
        mode if mode > 0o777 => Err(format!("mode {value} has more than permissions: use a value such as '0600'")),
        mode if mode & 0o400 == 0 => Err(format!("mode {value} would not let the owner read the file")),
        mode => Ok(mode),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(json!("0600"), Some(0o600))]
    #[test_case(json!("640"), Some(0o640))]
    #[test_case(json!(384), None; "yaml octal")]
    #[test_case(json!("u=rw"), None)]
    #[test_case(json!("4600"), None; "set user id")]
    #[test_case(json!("0200"), None; "unreadable")]
    fn only_readable_permissions_are_accepted(given: Value, mode: Option<u32>) {
        assert_eq!(mode_of(&given).ok(), mode);
    }
}
