//! Observes the releases on the host.

use crate::release::archive::Executables;
use crate::release::params::{ReleaseParams, RequestedVersion, State};
use crate::release::{archive, user};
use etcd_config::version::Version;
use etcd_facts::Obstruction;
use etcd_host::access;
use etcd_host::release::{CURRENT, PROGRAMS};
use etcd_os::{files, process};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The host.
#[derive(Clone, Debug, Default)]
pub(crate) struct Observed {
    /// The unpacked releases.
    pub(crate) releases: BTreeMap<Version, Executables>,
    /// The entry that links to the current release, and that release.
    pub(crate) at_current: Entry,
    pub(crate) current: Option<Version>,
    /// The entries of `bin_dir` with the names of executables.
    pub(crate) links: BTreeMap<&'static str, Entry>,
    /// The etcd that members use once `bin_dir` has one.
    pub(crate) used: PathBuf,
    pub(crate) has_user: bool,
    /// The version in the name of the archive's directory, if the options have none.
    pub(crate) named: Option<Version>,
    /// What needs the release to remove.
    pub(crate) users: Vec<String>,
    /// What another user than root can change of the releases, and of the directories on the way.
    pub(crate) exposed: Vec<Obstruction>,
}

/// An entry of a directory.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Entry {
    #[default]
    Missing,
    /// A symbolic link, with its target.
    Link(PathBuf),
    File,
    Other,
}

impl Entry {
    fn at(path: &Path) -> Self {
        match path.symlink_metadata() {
            Err(_) => Self::Missing,
            Ok(metadata) if metadata.is_symlink() => Self::Link(std::fs::read_link(path).unwrap_or_default()),
            Ok(metadata) if metadata.is_file() => Self::File,
            Ok(_) => Self::Other,
        }
    }
}

/// Observes the host. This reads at most the beginning of the archive.
pub(crate) fn observe(params: &ReleaseParams) -> Observed {
    let directory = &params.directory;
    let releases = releases(directory);
    let at_current = Entry::at(&directory.join(CURRENT));
    let current = match &at_current {
        Entry::Link(target) => {
            let is_target = |version: &Version| directory.join(target) == directory.join(version.to_string());
            releases.keys().copied().find(is_target)
        }
        Entry::Missing | Entry::File | Entry::Other => None,
    };
    let removed = params.version.filter(|_| params.state == State::Absent);
    Observed {
        releases,
        at_current,
        current,
        links: PROGRAMS.into_iter().map(|name| (name, Entry::at(&params.bin_dir.join(name)))).collect(),
        used: etcd_host::executable::used(&params.binary, &params.bin_dir),
        exposed: access::exposed_releases(&params.releases()),
        has_user: user::exists(&params.user),
        named: params.archive.as_deref().filter(|_| params.version.is_none()).and_then(archive::named_version),
        users: removed.and_then(RequestedVersion::version).map(|version| users(params, version)).unwrap_or_default(),
    }
}

fn releases(directory: &Path) -> BTreeMap<Version, Executables> {
    let found = files::entries(directory).filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let version = name.parse::<Version>().ok().filter(|version| version.to_string() == name)?;
        let is_there = |name: &&str| entry.path().join(name).is_file();
        let executables: Executables = PROGRAMS.into_iter().filter(is_there).collect();
        // An incomplete directory is replaced.
        executables.contains(&"etcd").then_some((version, executables))
    });
    found.collect()
}

/// What needs a release: processes, and an upgrade that may return to it.
fn users(params: &ReleaseParams, version: Version) -> Vec<String> {
    let releases = params.releases();
    let unfinished = releases.previous().filter(|previous| *previous == version);
    let upgrade = unfinished.map(|_| "an unfinished upgrade".to_owned());
    let executables = PROGRAMS.iter().filter_map(|name| process::file_id(&releases.program(version, name)));
    process::executing(&executables.collect()).into_iter().chain(upgrade).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_directories_of_a_version_are_releases() {
        let directory = tempfile::tempdir().unwrap();
        for path in ["3.6.14/etcd", "3.6.14/etcdctl", "3.5.21/etcdctl", "3.6/etcd", ".new.quorum-a/etcd", "old/etcd"] {
            let path = directory.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, "").unwrap();
        }
        let wanted = [(Version::new(3, 6, 14), vec!["etcd", "etcdctl"])];
        assert_eq!(releases(directory.path()), BTreeMap::from(wanted));
        assert!(releases(&directory.path().join("missing")).is_empty());
    }
}
