//! Checks the directories on the way to a path: etcd's user has to pass those to its files, and only root may change those to a program
//! that root runs.

use crate::mark;
use crate::release::{CURRENT, PROGRAMS, Releases};
use crate::unit_file::USER;
use etcd_config::version::Version;
use etcd_errors::{Refusal, refusal};
use etcd_facts::{Obstruction, Part, Paths};
use etcd_os::files;
use etcd_os::programs::quoted;
use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The files of the user that a configuration names.
pub mod named;
/// The settings of root's jobs.
mod settings;
/// What a user may do with a file.
mod user;

pub use settings::read_settings;
pub use user::{NOBODY, SystemUser};

/// Observes the paths of a member, and those of the collection's own files.
#[must_use]
pub fn observe(data_dir: &Path, wal_dir: Option<&Path>, etcd: Option<&Path>) -> Paths {
    let releases = Releases::of_members();
    let apart = wal_dir.filter(|wal| !wal.starts_with(data_dir));
    // Runs set the owner and mode of these directories themselves.
    let own: Vec<PathBuf> = [data_dir].into_iter().chain(apart).filter_map(|path| path.canonicalize().ok()).collect();
    let check = releases.bin_dir.join("quorum-etcd");
    let needed = [data_dir, &check].into_iter().chain(apart).chain(etcd);
    // It takes two programs to find its groups, and most hosts have no directory to try.
    let user = LazyCell::new(|| SystemUser::etcd().in_unit());
    let needed = needed.flat_map(|path| closed(path, &own, || &user));
    let unpacked = closed(&releases.directory.join(CURRENT), &[], || &user);
    Paths {
        foreign: mark::all_foreign(),
        closed: of(Part::Unit, needed)
            .chain(of(Part::Release, unpacked))
            .chain(of(Part::Config, closed_configuration()))
            .collect(),
        exposed: of(Part::Program, exposed(&check)).chain(of(Part::Release, exposed_releases(&releases))).collect(),
        in_memory: [data_dir].into_iter().chain(wal_dir).filter_map(in_memory).collect(),
    }
}

/// The directories that keep our member from its configuration. An rpm that owns `/etc/etcd` resets its mode with each upgrade.
#[must_use]
pub fn closed_configuration() -> Vec<Obstruction> {
    let user = LazyCell::new(|| SystemUser::etcd().in_unit());
    if crate::unit_file::is_ours() {
        closed(Path::new(etcd_local::space::CONFIG_FILE), &[], || &user)
    } else {
        Vec::new()
    }
}

fn in_memory(directory: &Path) -> Option<(PathBuf, String)> {
    let kind = etcd_os::mounts::kind(directory).ok()?;
    ["tmpfs", "ramfs", "devtmpfs", "rootfs"].contains(&kind.as_str()).then(|| (directory.to_owned(), kind))
}

fn of(part: Part, found: impl IntoIterator<Item = Obstruction>) -> impl Iterator<Item = (Part, Obstruction)> {
    found.into_iter().map(move |found| (part, found))
}

/// What exists of a path and the directories above it, before and behind symbolic links.
fn way(to: &Path) -> impl Iterator<Item = (PathBuf, Metadata)> {
    let real: Vec<PathBuf> = to.ancestors().filter_map(|path| path.canonicalize().ok()).collect();
    let all: BTreeSet<PathBuf> = real.iter().flat_map(|path| path.ancestors()).map(Path::to_owned).collect();
    all.into_iter().filter_map(|path| path.metadata().ok().map(|metadata| (path, metadata)))
}

fn obstruction((path, metadata): (PathBuf, Metadata), to: &Path) -> Obstruction {
    Obstruction { path, uid: metadata.uid(), mode: metadata.mode() & 0o7777, to: to.to_owned() }
}

/// The directories on the way that the user cannot enter. If that cannot be tried, a directory counts as open.
fn closed<'a>(to: &Path, except: &[PathBuf], user: impl Fn() -> &'a SystemUser) -> Vec<Obstruction> {
    let doubtful = way(to).filter(|(_, metadata)| metadata.is_dir() && metadata.mode() & 0o111 != 0o111);
    let closed = doubtful.filter(|(path, _)| !except.contains(path) && user().can_enter(path) == Some(false));
    closed.map(|found| obstruction(found, to)).collect()
}

/// What another user than root and the current one can change of a program, and of the directories on the way.
#[must_use]
pub fn exposed(to: &Path) -> Vec<Obstruction> {
    let end = to.canonicalize().ok();
    way(to)
        .filter(|(path, metadata)| is_exposed(path, metadata, end.as_ref() == Some(path)))
        .map(|found| obstruction(found, to))
        .collect()
}

fn is_exposed(path: &Path, metadata: &Metadata, is_end: bool) -> bool {
    let (uid, gid, mode) = (metadata.uid(), metadata.gid(), metadata.mode());
    if ![0, nix::unistd::geteuid().as_raw()].contains(&uid) {
        return true;
    }
    // Others cannot replace what they do not own in a sticky directory, but can add to it.
    if metadata.is_dir() && mode & 0o1000 != 0 && !is_end {
        return false;
    }
    mode & 0o002 != 0 || mode & 0o020 != 0 && !is_trusted_group(path, gid)
}

/// Debian has given `/usr/local` to the group `staff`, whose members it treats as root.
fn is_trusted_group(path: &Path, gid: u32) -> bool {
    [0, nix::unistd::getegid().as_raw()].contains(&gid)
        || path.starts_with("/usr/local") && files::resolve_owner("0", "staff") == Ok((0, gid))
}

/// What other users than root can change of all unpacked releases, and of the directory of their links. Each path is named once.
#[must_use]
pub fn exposed_releases(releases: &Releases) -> Vec<Obstruction> {
    let unpacked = files::entries(&releases.directory)
        .filter(|entry| entry.file_name().to_str().is_some_and(|name| name.parse::<Version>().is_ok()));
    let programs = unpacked.flat_map(|entry| PROGRAMS.map(|name| entry.path().join(name)));
    let paths = [releases.directory.clone(), releases.bin_dir.clone()].into_iter().chain(programs);
    let mut named = BTreeSet::new();
    paths.flat_map(|path| exposed(&path)).filter(|found| named.insert(found.path.clone())).collect()
}

/// The paths, each once, as words for a shell.
fn words(found: &[&Obstruction]) -> Vec<String> {
    let paths: BTreeSet<&Path> = found.iter().map(|found| found.path.as_path()).collect();
    paths.into_iter().map(|path| quoted(&path.to_string_lossy())).collect()
}

/// Refuses to start or stop a member behind these directories. `None` if there are none.
#[must_use]
pub fn closed_refusal(host: &str, found: &[&Obstruction]) -> Option<Refusal> {
    let Obstruction { path, uid, mode, to } = found.first()?;
    let (path, to, all) = (path.display(), to.display(), words(found).join(" "));
    Some(refusal!(ClosedDirectory, host;
        "user {USER} cannot enter {path} on {host} (owner {uid}, mode {mode:04o}), so etcd could not start, because it needs {to}: \
         let it pass there, which shows no file names: chmod a+x {all}"))
}

/// Refuses to install programs for root behind these. `None` if there are none.
#[must_use]
pub fn exposed_refusal(host: &str, found: &[&Obstruction]) -> Option<Refusal> {
    let Obstruction { path, uid, mode, .. } = found.first()?;
    let (path, all) = (path.display(), words(found).join(" "));
    Some(refusal!(ExposedProgram, host;
        "another user than root can change {path} on {host} (owner {uid}, mode {mode:04o}), and with it programs that root runs: \
         check what it contains, then run there: chown root:root {all} && chmod 755 {all}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{Permissions, create_dir_all, set_permissions};
    use std::os::unix::fs::{PermissionsExt, symlink};

    #[test]
    fn a_directory_behind_a_link_is_on_the_way() {
        let scratch = tempfile::tempdir().unwrap();
        let root = scratch.path().canonicalize().unwrap();
        create_dir_all(root.join("disk/opt/etcd/3.6.1")).unwrap();
        symlink("disk/opt", root.join("opt")).unwrap();
        let releases = Releases { directory: root.join("opt/etcd"), bin_dir: root.join("bin") };
        assert_eq!(exposed_releases(&releases), []);
        let open = ["disk", "disk/opt/etcd/3.6.1"].map(|path| root.join(path));
        open.iter().for_each(|path| set_permissions(path, Permissions::from_mode(0o777)).unwrap());
        assert_eq!(Vec::from_iter(exposed_releases(&releases).into_iter().map(|found| found.path)), open);
    }
}
