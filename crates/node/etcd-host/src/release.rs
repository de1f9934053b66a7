//! The releases of etcd on a host. Each has a directory with its version, such as `/opt/etcd/3.6.14`. The link
//! `current` next to them selects one, and another directory has links to its executables.
//!
//! So a single rename switches the release that members start with.

/// Takes over an installed etcd.
mod adoption;

use etcd_config::upgrade;
use etcd_config::version::{KNOWN, Version};
use etcd_errors::Command;
use etcd_os::files::{entries, existing, parent, remove, sync_dir};
use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};
use std::ffi::OsString;
use std::fs::{File, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

/// The executables of a release. etcd 3.4 has no etcdutl.
pub const PROGRAMS: [&str; 3] = ["etcd", "etcdctl", "etcdutl"];
/// The name of the link to the current release.
pub const CURRENT: &str = "current";
/// The permissions of executables and their directories.
pub const MODE: u32 = 0o755;
/// The architecture of this host, as in the names of etcd's archives.
pub const ARCHITECTURE: &str = if cfg!(target_arch = "aarch64") { "arm64" } else { "amd64" };
/// The name of the link to the release before an unfinished upgrade.
const PREVIOUS: &str = "previous";
/// The end of the names of temporary links.
const LINK: &str = ".quorum-link";

/// The directories of releases.
#[derive(Clone, Debug)]
pub struct Releases {
    /// The directory of all releases.
    pub directory: PathBuf,
    /// The directory with links to the executables of the current one.
    pub bin_dir: PathBuf,
}

impl Releases {
    /// The usual directories, which are the defaults of the modules.
    #[must_use]
    pub fn of_members() -> Self {
        Self { directory: "/opt/etcd".into(), bin_dir: "/usr/local/bin".into() }
    }

    /// Keeps other runs from changing the member's release on this host, until the value is dropped. `None` if one does.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be read.
    pub fn lock(&self) -> io::Result<Option<Flock<File>>> {
        match Flock::lock(File::open(&self.directory)?, FlockArg::LockExclusiveNonblock) {
            Err((_, Errno::EWOULDBLOCK)) => Ok(None),
            locked => locked.map(Some).map_err(|(_, errno)| errno.into()),
        }
    }

    /// The path of an executable, which may be missing.
    #[must_use]
    pub fn program(&self, version: Version, name: &str) -> PathBuf {
        self.directory.join(version.to_string()).join(name)
    }

    /// Whether there is such a release.
    #[must_use]
    pub fn has(&self, version: Version) -> bool {
        self.program(version, "etcd").is_file()
    }

    /// The versions that have a directory, which may be incomplete. They are in no order.
    pub(crate) fn versions(&self) -> impl Iterator<Item = Version> {
        entries(&self.directory).filter_map(|entry| entry.file_name().to_str()?.parse().ok())
    }

    /// The etcdutl for this etcd: that of its release, the one beside it, or else that of a newer release of its series. Some
    /// installers copy only etcd and etcdctl.
    #[must_use]
    pub fn etcdutl(&self, etcd: &Path, version: Version) -> Option<PathBuf> {
        let beside = etcd.canonicalize().ok().map(|etcd| etcd.with_file_name("etcdutl"));
        let newer = self.versions().filter(|other| other.series() == version.series() && *other > version);
        let candidates = std::iter::once(self.program(version, "etcdutl")).chain(beside);
        candidates.chain(newer.map(|other| self.program(other, "etcdutl"))).find(|path| path.is_file())
    }

    /// The current release.
    #[must_use]
    pub fn current(&self) -> Option<Version> {
        self.linked(CURRENT)
    }

    /// The link to the etcd of the current release, if there is one.
    #[must_use]
    pub(crate) fn linked_etcd(&self) -> Option<PathBuf> {
        let link = self.bin_dir.join("etcd");
        (std::fs::read_link(&link).ok()? == self.directory.join(CURRENT).join("etcd")).then_some(link)
    }

    /// The release before an unfinished upgrade.
    #[must_use]
    pub fn previous(&self) -> Option<Version> {
        self.linked(PREVIOUS)
    }

    fn linked(&self, name: &str) -> Option<Version> {
        let target = std::fs::read_link(self.directory.join(name)).ok()?;
        let version = target.file_name()?.to_str()?.parse().ok()?;
        self.has(version).then_some(version)
    }

    /// Makes a release the current one.
    ///
    /// # Errors
    ///
    /// Fails if the link cannot be replaced. It is then unchanged.
    pub fn switch(&self, to: Version) -> io::Result<()> {
        // A relative link is valid wherever the directory is mounted.
        link(Path::new(&to.to_string()), &self.directory.join(CURRENT))
    }

    /// Records the release before an upgrade. `None` removes the record.
    ///
    /// # Errors
    ///
    /// Fails if the link cannot be changed.
    pub fn record(&self, previous: Option<Version>) -> io::Result<()> {
        let path = self.directory.join(PREVIOUS);
        match previous {
            Some(version) => link(Path::new(&version.to_string()), &path),
            None => existing(remove(&path)).map(drop),
        }
    }
}

/// The URL of the official archives for an architecture, as a value of `etcd_archive`.
#[must_use]
pub fn url(architecture: &str) -> String {
    format!(
        "https://github.com/etcd-io/etcd/releases/download/v{{version}}/etcd-v{{version}}-linux-{architecture}.tar.gz"
    )
}

/// The options of a playbook that install the newest known release from its official archive.
#[must_use]
pub fn options(architecture: &str) -> Command {
    let newest = upgrade::KnownReleases::known().newest(KNOWN.newest);
    let version = newest.map_or_else(|| "VERSION".to_owned(), |version| version.to_string());
    let command = Command::again().set("etcd_install_method", "archive");
    command.set("etcd_archive", url(architecture)).set("etcd_version", version)
}

/// Creates a directory and its parents, regardless of the umask. Returns those that were missing, parents first.
///
/// # Errors
///
/// Fails if one of them cannot be created.
pub fn create(path: &Path) -> io::Result<Vec<PathBuf>> {
    let missing = path.ancestors().take_while(|path| !path.exists());
    let mut missing: Vec<PathBuf> = missing.map(Path::to_path_buf).collect();
    missing.reverse();
    for path in &missing {
        match std::fs::create_dir(path) {
            // Another run has created it.
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            created => created?,
        }
        std::fs::set_permissions(path, Permissions::from_mode(MODE))?;
        sync_dir(parent(path))?;
    }
    Ok(missing)
}

/// Creates a symbolic link, or replaces a file or link by it in one step.
pub fn link(target: &Path, path: &Path) -> io::Result<()> {
    let mut name = OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(LINK);
    let temporary = path.with_file_name(name);
    // A killed run may have left one.
    existing(std::fs::remove_file(&temporary))?;
    symlink(target, &temporary)?;
    std::fs::rename(&temporary, path).inspect_err(|_| {
        let _ = std::fs::remove_file(&temporary);
    })?;
    sync_dir(parent(path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_os::files::write_atomic;

    const OLD: Version = Version::new(3, 5, 16);
    const NEW: Version = Version::new(3, 6, 16);

    /// Writes a script that reports this version.
    fn script(path: &Path, version: Version) {
        std::fs::create_dir_all(parent(path)).unwrap();
        let text = format!("#!/bin/sh\necho etcd Version: {version}\n");
        write_atomic(path, text.as_bytes(), None, MODE).unwrap();
    }

    #[test]
    fn an_installed_etcd_becomes_the_current_release() {
        let scratch = tempfile::tempdir().unwrap();
        let place = |path: &str| scratch.path().join(path);
        let releases = Releases { directory: place("opt/etcd"), bin_dir: place("local/bin") };
        script(&place("bin/etcd"), OLD);
        script(&place("bin/etcdctl"), OLD);
        for name in PROGRAMS {
            script(&releases.program(NEW, name), NEW);
        }
        assert_eq!(releases.adopt(&place("bin/etcd")).unwrap(), OLD);
        releases.link_programs(NEW).unwrap();
        let linked = || etcd_local::executable::etcd_version(&place("local/bin/etcd"));
        assert_eq!((releases.current(), linked()), (Some(OLD), Some(OLD)));
        // etcdutl exists only once the new release is the current one.
        assert!(!place("local/bin/etcdutl").exists());
        releases.switch(NEW).unwrap();
        assert_eq!((releases.current(), linked()), (Some(NEW), Some(NEW)));
        assert!(place("local/bin/etcdutl").exists());
        // It is one of the releases already.
        assert_eq!(releases.adopt(&place("local/bin/etcd")).unwrap(), NEW);
        assert!(releases.has(OLD));
    }

    #[test]
    fn the_release_before_an_upgrade_is_recorded() {
        let scratch = tempfile::tempdir().unwrap();
        let releases = Releases { directory: scratch.path().to_owned(), bin_dir: scratch.path().join("bin") };
        script(&releases.program(OLD, "etcd"), OLD);
        assert_eq!(releases.previous(), None);
        releases.record(Some(OLD)).unwrap();
        assert_eq!(releases.previous(), Some(OLD));
        releases.record(None).unwrap();
        releases.record(None).unwrap();
        assert_eq!(releases.previous(), None);
    }

    #[test]
    fn a_link_replaces_files_and_links() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("etcd");
        std::fs::write(&path, "a file").unwrap();
        symlink("x", scratch.path().join(format!(".etcd{LINK}"))).unwrap();
        for target in ["one", "two"] {
            link(Path::new(target), &path).unwrap();
            assert_eq!(std::fs::read_link(&path).unwrap(), Path::new(target));
        }
        assert_eq!(std::fs::read_dir(scratch.path()).unwrap().count(), 1);
    }
}
