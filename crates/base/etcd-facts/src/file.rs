//! Desired files and directories. As JSON, they are items of the options `files` and `directories` of `etcd_conf`.

use crate::fact::is_default;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::ops::Not;
use std::path::PathBuf;

/// The collection's executable on a host, which units start.
pub const PROGRAM: &str = "/usr/local/bin/quorum-etcd";
/// The keys for object stores.
pub const BACKUP_CREDENTIALS: &str = "/etc/etcd/backup-credentials.json";
/// The password of root, with which jobs and etcdctl log in.
pub const PASSWORD_FILE: &str = "/etc/etcd/etcd.pass";

/// The unit of the member.
pub const UNIT_FILE: &str = "/etc/systemd/system/etcd.service";

/// Whether something should exist.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It should.
    #[default]
    Present,
    /// It should not.
    Absent,
}

/// What happens to a file without the collection's mark: the option `foreign_files`.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Policy {
    /// It is treated like any other, because the task is the user's and names it.
    Replace,
    /// The task fails instead of replacing it.
    #[default]
    Refuse,
    /// It stays, with a warning.
    Keep,
    /// It is replaced, and a copy is kept.
    Backup,
}

/// A file.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(default)]
#[expect(missing_docs, reason = "the options of etcd_conf document the fields")]
pub struct File {
    pub path: PathBuf,
    #[serde(skip_serializing_if = "is_default")]
    pub state: State,
    pub content: Option<String>,
    #[serde(skip_serializing)]
    pub template: Option<String>,
    #[serde(skip_serializing)]
    pub template_values: Value,
    pub update: Option<Map<String, Value>>,
    pub create: Option<bool>,
    #[serde(skip_serializing_if = "Not::not")]
    pub needs_directory: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub executable: bool,
    pub owner: Option<String>,
    pub group: Option<String>,
    pub mode: Option<Value>,
    #[serde(skip_serializing_if = "Not::not")]
    pub sensitive: bool,
}

impl File {
    /// A file of root that all users can read.
    pub fn text(path: impl Into<PathBuf>, content: impl Into<String>) -> Self {
        Self { path: path.into(), content: Some(content.into()), ..Self::default() }.mode("0644")
    }

    /// A file that only root can read, and that no diff shows.
    pub fn secret(path: impl Into<PathBuf>, content: impl Into<String>) -> Self {
        Self { sensitive: true, ..Self::text(path, content) }.mode("0600")
    }

    /// A file to remove.
    pub fn absent(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), state: State::Absent, ..Self::default() }
    }

    /// The collection's executable.
    #[must_use]
    pub fn program() -> Self {
        Self { path: PROGRAM.into(), executable: true, ..Self::default() }.mode("0755")
    }

    /// The absence of the keys for object stores.
    #[must_use]
    pub fn no_backup_credentials() -> Self {
        Self { sensitive: true, ..Self::absent(BACKUP_CREDENTIALS) }
    }

    /// Deletes the URLs that the autopilot calls, without showing them in a diff.
    #[must_use]
    pub fn no_receivers() -> Self {
        Self { sensitive: true, ..Self::absent(crate::autopilot::RECEIVERS_FILE) }
    }

    /// The same file with these permissions, in octal.
    #[must_use]
    pub fn mode(self, mode: &str) -> Self {
        Self { mode: Some(mode.into()), ..self }
    }
}

/// A directory.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[expect(missing_docs, reason = "the options of etcd_conf document the fields")]
pub struct Directory {
    pub path: PathBuf,
    #[serde(default, skip_serializing_if = "is_default")]
    pub state: State,
    pub owner: String,
    pub group: String,
    pub mode: Value,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub preserve: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub recurse: bool,
}

impl Directory {
    /// A directory of this user and its group, with these permissions.
    pub fn new(path: impl Into<PathBuf>, user: &str, mode: &str) -> Self {
        let (path, owner, group, mode) = (path.into(), user.into(), user.into(), mode.into());
        Self { path, state: State::Present, owner, group, mode, preserve: false, recurse: false }
    }

    /// The same, except that an existing one keeps its owner and permissions.
    #[must_use]
    pub fn preserved(self) -> Self {
        Self { preserve: true, ..self }
    }
}
