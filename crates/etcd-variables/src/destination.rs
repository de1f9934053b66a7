//! Where copies of snapshots go.

use serde_json::Value;
use std::path::{Component, Path, PathBuf};

/// Where a copy goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    /// A directory of the member's host.
    Directory {
        /// Absolute.
        path: PathBuf,
        /// Whether it need not be a mount point.
        anywhere: bool,
    },
    /// A directory on another host.
    Host {
        /// As ssh calls it.
        host: String,
        /// Absolute.
        path: PathBuf,
    },
}

impl Destination {
    /// How destinations are written, for messages.
    pub const NOTATIONS: &str = "absolute directories, {path, anywhere: true} or [USER@]HOST:/DIR";

    /// Reads an item of `etcd_backup_copy_to`.
    #[must_use]
    pub fn read(value: &Value) -> Option<Self> {
        let (text, anywhere) = match value {
            Value::String(text) => (text.as_str(), false),
            Value::Object(object) if object.keys().all(|key| key == "path" || key == "anywhere") => {
                (object.get("path")?.as_str()?, object.get("anywhere").is_some_and(|anywhere| *anywhere == true))
            }
            _ => return None,
        };
        if text.starts_with('/') {
            let path = PathBuf::from(text);
            return is_plain(&path).then_some(Self::Directory { path, anywhere });
        }
        let (host, path) = text.split_once(":/")?;
        let path = Path::new("/").join(path);
        let is_host = |letter: char| letter.is_ascii_alphanumeric() || "@._-:%".contains(letter);
        // ssh looks up an IPv6 address in brackets as a name.
        let host = host.replace(['[', ']'], "");
        let is_named = !host.is_empty() && !host.starts_with('-') && host.chars().all(is_host);
        (is_named && is_plain(&path) && !anywhere).then_some(Self::Host { host, path })
    }
}

fn is_plain(path: &Path) -> bool {
    path.is_absolute() && !path.components().any(|part| part == Component::ParentDir)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(json!("/mnt/x"), Some(("", "/mnt/x", false)))]
    #[test_case(json!({ "path": "/mnt/x", "anywhere": true }), Some(("", "/mnt/x", true)))]
    #[test_case(json!("nas:/srv/etcd"), Some(("nas", "/srv/etcd", false)))]
    #[test_case(json!("backup@10.0.0.9:/srv/etcd"), Some(("backup@10.0.0.9", "/srv/etcd", false)))]
    #[test_case(json!("[::1]:/srv"), Some(("::1", "/srv", false)); "an IPv6 address")]
    #[test_case(json!("backup@[fe80::1%eth0]:/srv"), Some(("backup@fe80::1%eth0", "/srv", false)); "a link's address")]
    #[test_case(json!("[-oProxyCommand=x]:/srv"), None; "an option in brackets")]
    #[test_case(json!("-oProxyCommand=x:/srv"), None; "an option")]
    #[test_case(json!("nas:srv"), None; "relative there")]
    #[test_case(json!("nas:/srv/../etc"), None; "a parent directory")]
    #[test_case(json!("a b:/srv"), None; "two words")]
    #[test_case(json!({ "path": "/mnt/x", "where": 1 }), None; "unknown")]
    #[test_case(json!(3), None; "a number")]
    fn reads_destinations(value: Value, wanted: Option<(&str, &str, bool)>) {
        let wanted = wanted.map(|(host, path, anywhere)| match host {
            "" => Destination::Directory { path: path.into(), anywhere },
            host => Destination::Host { host: host.into(), path: path.into() },
        });
        assert_eq!(Destination::read(&value), wanted);
    }
}
