//! The location of a snapshot, from the user's `HOST:/FILE` or path on this machine.

use etcd_advice::{Refusal, refusal};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The first part of the name of temporary copies that a restore sends to each host.
const SENT: &str = ".quorum-restore-";

/// A snapshot, as the user specifies it.
#[derive(Debug, Deserialize)]
pub(crate) struct Named {
    named: String,
    /// The hosts of the inventory.
    hosts: Vec<String>,
    /// The directory at which relative paths start.
    directory: PathBuf,
}

/// The location of a snapshot.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Location {
    /// The host of the inventory; empty for this machine.
    pub(crate) host: String,
    pub(crate) path: PathBuf,
}

impl Named {
    /// The location of the file.
    ///
    /// # Errors
    ///
    /// Returns the problem, and a valid alternative.
    pub(crate) fn location(&self) -> Result<Location, Refusal> {
        let named = &self.named;
        if named.rsplit('/').next().is_some_and(|file| file.starts_with(SENT)) {
            return Err(refusal!(SnapshotLocation, "";
                "{named} is a temporary copy of an earlier restore, which the next one deletes: rename it first"));
        }
        match named.split_once(":/") {
            Some((host, path)) if !host.is_empty() && !host.contains('/') => {
                if !self.hosts.iter().any(|known| known == host) {
                    return Err(refusal!(SnapshotLocation, host;
                        "{host} in etcd_snapshot is not a host in the inventory: use HOST:/FILE with one of its hosts, or a file on this machine"));
                }
                Ok(Location { host: host.to_owned(), path: PathBuf::from(format!("/{path}")) })
            }
            _ => match named.split_once(':') {
                Some((host, path)) if self.hosts.iter().any(|known| known == host) => Err(refusal!(SnapshotLocation,
                    host;
                    "{named} in etcd_snapshot has no absolute path: use {host}:/{path}, with the full path of the file")),
                _ => Ok(Location { host: String::new(), path: self.directory.join(named) }),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn location(named: &str) -> Result<Location, Refusal> {
        let hosts = ["10.0.0.1", "fe80::1", "etcd-1"].map(str::to_owned).to_vec();
        Named { named: named.to_owned(), hosts, directory: "/home/me".into() }.location()
    }

    #[test_case("snap.db", "", "/home/me/snap.db"; "relative path")]
    #[test_case("/a/b.db", "", "/a/b.db"; "absolute path")]
    #[test_case("a:b/c.db", "", "/home/me/a:b/c.db"; "a name with a colon")]
    #[test_case("dir/x:/c.db", "", "/home/me/dir/x:/c.db"; "a directory with a colon")]
    #[test_case("10.0.0.1:/a/b.db", "10.0.0.1", "/a/b.db"; "on a host")]
    #[test_case("fe80::1:/a/b.db", "fe80::1", "/a/b.db"; "on a host with colons")]
    #[test_case("etcd-1:/a/x:/b.db", "etcd-1", "/a/x:/b.db"; "on a host, with a colon in the path")]
    fn valid_locations(named: &str, host: &str, path: &str) {
        assert_eq!(location(named), Ok(Location { host: host.into(), path: path.into() }));
    }

    #[test_case("etcd-9:/a.db", "etcd-9 in etcd_snapshot is not a host in the inventory"; "unknown host")]
    #[test_case("etcd-1:a.db", "use etcd-1:/a.db"; "a relative path on a host")]
    #[test_case("etcd-1:/a/.quorum-restore-0123.db", "rename it first"; "the copy of a restore")]
    #[test_case(".quorum-restore-0123.db", "rename it first"; "the copy of a restore on this machine")]
    fn invalid_locations(named: &str, part: &str) {
        let problem = location(named).unwrap_err().message;
        assert!(problem.contains(part), "{problem}");
    }
}
