//! The release archive of a host, from the user's path or URL.

use etcd_config::version::Version;
use etcd_os::files;
use serde::Serialize;
use std::path::Path;

/// The name of an archive whose URL has none.
const NAMELESS: &str = "etcd.tar.gz";
/// What stands for the version in `etcd_archive`. The roles replace it.
pub(crate) const VERSION: &str = "{version}";

/// A release archive. Its path and URLs may have [`VERSION`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Archive {
    /// Its path on the controller.
    pub(crate) path: String,
    /// The URL to fetch it from, unless it is there already; none for the user's own file.
    url: Option<String>,
    /// The URL of the checksums that are published with it.
    checksums: Option<String>,
    /// Its digest, which the user's URL has after `#sha256=`. No checksums are fetched then.
    #[serde(skip_serializing_if = "Option::is_none")]
    sha256: Option<String>,
}

impl Archive {
    /// The archive that `etcd_archive` names. Fetched ones are kept in `releases`.
    pub(crate) fn of(named: &str, releases: &Path) -> Self {
        let is_url = ["https://", "http://"].iter().any(|scheme| named.starts_with(scheme));
        let address = named.split(['?', '#']).next().unwrap_or_default();
        let Some((directory, name)) = address.rsplit_once('/').filter(|_| is_url) else {
            // Ansible would search for a relative path in the directories of the role.
            let path = std::path::absolute(named).unwrap_or_else(|_| named.into());
            return Self { path: path.display().to_string(), url: None, checksums: None, sha256: None };
        };
        let name = if name.is_empty() || name.starts_with('.') { NAMELESS } else { name };
        // The version may only be in a directory of the URL.
        let version = if directory.contains(VERSION) && !name.contains(VERSION) { "{version}-" } else { "" };
        let (url, sha256) = named.split_once("#sha256=").map_or((named, None), |(url, digest)| (url, Some(digest)));
        // A file that was fetched without this digest is not that archive.
        let start = sha256.and_then(|digest| digest.get(..16));
        let digest = start.filter(|start| start.bytes().all(|digit| digit.is_ascii_hexdigit()));
        let digest = digest.map(|start| format!("{start}-")).unwrap_or_default();
        Self {
            path: releases.join(format!("{digest}{version}{name}")).display().to_string(),
            url: Some(url.to_owned()),
            checksums: Some(format!("{directory}/SHA256SUMS")),
            sha256: sha256.map(str::to_owned),
        }
    }

    /// The versions of which the controller has an archive, if the name of a local file has [`VERSION`].
    pub(crate) fn releases(&self) -> Vec<Version> {
        let path = Path::new(&self.path);
        let name = path.file_name().and_then(|name| name.to_str()).and_then(|name| name.split_once(VERSION));
        let Some((start, end)) = name.filter(|_| self.checksums.is_none()) else { return Vec::new() };
        let version = |name: &str| {
            let text = name.strip_prefix(start)?.strip_suffix(end)?;
            text.parse::<Version>().ok().filter(|version| version.to_string() == text)
        };
        files::entries(files::parent(path)).filter_map(|entry| version(entry.file_name().to_str()?)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("https://host/v3.6.14/etcd-v3.6.14.tar.gz", "etcd-v3.6.14.tar.gz", "https://host/v3.6.14/SHA256SUMS"; "a release")]
    #[test_case("http://host/etcd.tgz?token=a/b", "etcd.tgz", "http://host/SHA256SUMS"; "with a query")]
    #[test_case("https://host/etcd/..", NAMELESS, "https://host/etcd/SHA256SUMS"; "no name")]
    #[test_case("https://host/v{version}/etcd.tgz", "{version}-etcd.tgz", "https://host/v{version}/SHA256SUMS"; "the same name for all versions")]
    fn fetched_archives_are_kept(url: &str, name: &str, checksums: &str) {
        let releases = Path::new("/releases");
        let archive = Archive::of(url, releases);
        assert_eq!((archive.url.as_deref(), archive.checksums.as_deref()), (Some(url), Some(checksums)));
        assert_eq!(Path::new(&archive.path), releases.join(name));
    }

    #[test]
    fn a_digest_in_the_url_is_checked_and_not_sent() {
        let digest = "0123456789abcdef".repeat(4);
        let archive = Archive::of(&format!("https://host/etcd.tgz?token=a#sha256={digest}"), Path::new("/releases"));
        assert_eq!((archive.url.as_deref(), archive.sha256), (Some("https://host/etcd.tgz?token=a"), Some(digest)));
        assert_eq!(archive.path, "/releases/0123456789abcdef-etcd.tgz");
    }

    #[test]
    fn the_versions_of_local_archives_are_found() {
        let directory = tempfile::tempdir().unwrap();
        for name in ["etcd-v3.6.16-linux.tar.gz", "etcd-v3.6-linux.tar.gz", "etcd-v3.5.35-linux.tar", "SHA256SUMS"] {
            std::fs::write(directory.path().join(name), "").unwrap();
        }
        let releases = |named: String| Archive::of(&named, directory.path()).releases();
        let named = format!("{}/etcd-v{VERSION}-linux.tar.gz", directory.path().display());
        assert_eq!(releases(named), [Version::new(3, 6, 16)]);
        // A server may have others.
        assert!(releases(format!("https://host/etcd-v{VERSION}-linux.tar.gz")).is_empty());
        assert!(releases("/nonexistent/etcd.tar.gz".into()).is_empty());
    }

    #[test]
    fn a_relative_path_starts_at_the_current_directory() {
        let path = std::env::current_dir().unwrap().join("files/etcd?.tar.gz").display().to_string();
        assert_eq!(
            Archive::of("files/etcd?.tar.gz", Path::new("/releases")),
            Archive { path, url: None, checksums: None, sha256: None }
        );
    }
}
