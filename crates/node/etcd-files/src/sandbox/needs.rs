//! The paths and ports that etcd needs with a configuration.

use crate::values::urls;
use etcd_facts::Object;
use etcd_http::address::without_scheme;
use serde_json::Value;
use std::path::{Component, Path, PathBuf};

/// The keys whose URLs etcd listens on.
const LISTENS: &[&str] = &["listen-client-urls", "listen-client-http-urls", "listen-peer-urls", "listen-metrics-urls"];
/// Other keys whose paths it writes to.
const WRITES: &[&str] = &["data-dir", "wal-dir", "log-outputs"];
/// As many links as Linux follows in one path.
const MOST_LINKS: usize = 40;

/// What the sandbox has to allow. Paths are listed as given, and after each symbolic link in them.
#[derive(Debug, Default)]
pub(super) struct Needs {
    read: Vec<PathBuf>,
    written: Vec<PathBuf>,
    /// Whether it listens on a port below 1024.
    pub(super) low_port: bool,
}

impl Needs {
    pub(super) fn of(config: &Object, binary: &Path) -> Self {
        let mut needs = Self { read: ways(binary), ..Self::default() };
        for (key, value) in config {
            let writes = WRITES.contains(&key.as_str()) || LISTENS.contains(&key.as_str());
            let list = if writes { &mut needs.written } else { &mut needs.read };
            list.extend(paths(value).into_iter().flat_map(ways));
        }
        let mut listens = LISTENS.iter().flat_map(|key| urls(config, key).0);
        needs.low_port = listens.any(|url| (1..1024).contains(&url.port));
        needs
    }

    pub(super) fn writes_in(&self, directories: &[&str]) -> bool {
        any_in(&self.written, directories)
    }

    pub(super) fn uses(&self, directories: &[&str]) -> bool {
        any_in(&self.read, directories) || self.writes_in(directories)
    }
}

fn any_in(paths: &[PathBuf], directories: &[&str]) -> bool {
    let mut directories = directories.iter().flat_map(|directory| ways(Path::new(directory)));
    directories.any(|directory| paths.iter().any(|path| path.starts_with(&directory)))
}

/// The absolute paths in a value, also in URLs and in options such as those of `auth-token`.
fn paths(value: &Value) -> Vec<&Path> {
    match value {
        Value::String(text) => {
            let parts = std::iter::once(text.as_str()).chain(text.split([',', '=']));
            let parts = parts.map(|part| without_scheme(part).trim());
            parts.map(Path::new).filter(|path| path.is_absolute()).collect()
        }
        Value::Array(values) => values.iter().flat_map(paths).collect(),
        Value::Object(values) => values.values().flat_map(paths).collect(),
        _ => Vec::new(),
    }
}

/// The path, and what it becomes with each link that is followed. Targets need not exist, because a disk may be missing.
fn ways(path: &Path) -> Vec<PathBuf> {
    std::iter::successors(Some(path.to_owned()), |path| follow(path)).take(MOST_LINKS).collect()
}

/// The path with its first link or `..` resolved. `None` if it has neither.
fn follow(path: &Path) -> Option<PathBuf> {
    let mut parts = path.components();
    let mut walked = PathBuf::new();
    loop {
        let part = parts.next()?;
        if part == Component::ParentDir {
            walked.pop();
            return Some(walked.join(parts.as_path()));
        }
        if let Ok(target) = std::fs::read_link(walked.join(part)) {
            return Some(walked.join(target).join(parts.as_path()));
        }
        walked.push(part);
    }
}
