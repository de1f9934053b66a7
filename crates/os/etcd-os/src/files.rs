//! Reading files that may be missing, and atomic writes: a file has either its old or its new content.
//!
//! [`write_atomic`] replaces a file, [`create_atomic`] creates one that must not exist yet, and [`stage`] does the
//! first half of either, so that several files can be replaced at almost the same time. Owner and mode are set before
//! the content is written, so a secret is never readable by others. Temporary files of killed runs are removed.
//!
//! What these functions, [`remove`], [`create_directories`] and [`repair`] have done outlasts a power cut.

use crate::log::Logged;
use crate::temporary;
use etcd_errors::Failure;
use nix::fcntl::OFlag;
use rustix::fs::{AtFlags, CWD, StatxFlags, statx};
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::fmt::Display;
use std::fs::{DirBuilder, DirEntry, File, OpenOptions, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, chown, fchown};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// The suffix of temporary files.
pub const END: &str = ".tmp";

/// Replaces the file: writes a temporary file, syncs it, renames it, and syncs the directory.
///
/// Without `owner`, the file belongs to the current user. The mode does not depend on the umask.
pub fn write_atomic(path: &Path, content: &[u8], owner: Option<(u32, u32)>, mode: u32) -> io::Result<()> {
    stage(path, content, owner, mode)?.replace()?;
    sync_dir(parent(path))
}

/// Replaces a file that all users may read, such as a status or metrics, with [`write_atomic`].
///
/// # Errors
///
/// Kind `io`, with the file.
pub fn write_public(path: &Path, content: impl AsRef<[u8]>) -> Result<(), Failure> {
    write_atomic(path, content.as_ref(), None, 0o644).map_err(|error| unwritten(path, error))
}

/// The failure to read this file.
pub fn unread(path: &Path, error: impl Display) -> Failure {
    Failure::io(format_args!("read {}", path.display()), error)
}

/// The failure to write this file.
pub fn unwritten(path: &Path, error: impl Display) -> Failure {
    Failure::io(format_args!("write {}", path.display()), error).at(path)
}

/// Creates the file atomically.
///
/// # Errors
///
/// Fails with [`io::ErrorKind::AlreadyExists`] if the path exists already, which is then unchanged.
pub fn create_atomic(path: &Path, content: &[u8], owner: Option<(u32, u32)>, mode: u32) -> io::Result<()> {
    stage(path, content, owner, mode)?.file.persist_noclobber(path)?;
    sync_dir(parent(path))
}

/// Writes and syncs a temporary file in the directory of `path`.
pub fn stage(path: &Path, mut content: impl Read, owner: Option<(u32, u32)>, mode: u32) -> io::Result<Staged> {
    let name = path.file_name().ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "not a file name"))?;
    let name = name.to_string_lossy();
    temporary::sweep(parent(path), Some(&name), END);
    let mut file = temporary::create(parent(path), &name, END)?;
    if let Some((user, group)) = owner {
        fchown(file.as_file(), Some(user), Some(group))?;
    }
    file.as_file().set_permissions(Permissions::from_mode(mode))?;
    io::copy(&mut content, file.as_file_mut())?;
    file.as_file().sync_all()?;
    Ok(Staged { file, target: path.to_owned() })
}

/// A synced temporary file that is ready to replace its target. It is removed when the value is dropped.
#[derive(Debug)]
#[must_use]
pub struct Staged {
    file: temporary::Temporary,
    target: PathBuf,
}

impl Staged {
    /// Sets the modification time.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be set.
    pub fn set_modified(&self, time: SystemTime) -> io::Result<()> {
        self.file.as_file().set_modified(time)
    }

    /// Renames the file to its target. Call [`sync_dir`] afterwards to make that durable.
    ///
    /// # Errors
    ///
    /// Fails if the rename fails. The target is then unchanged.
    pub fn replace(self) -> io::Result<()> {
        self.file.persist(&self.target)?;
        Ok(())
    }
}

/// Syncs the directory, which makes renames and removals in it durable.
///
/// # Errors
///
/// Fails if the directory cannot be opened or synced.
pub fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

/// Syncs the file system with this directory, for changes whose files are unknown, such as those of a package manager.
///
/// # Errors
///
/// Fails if the directory cannot be opened, or something cannot be written.
pub fn sync_file_system(dir: &Path) -> io::Result<()> {
    Ok(nix::unistd::syncfs(File::open(dir)?)?)
}

/// Removes the file, and syncs its directory.
///
/// # Errors
///
/// Fails with [`io::ErrorKind::NotFound`] if there is none.
pub fn remove(path: &Path) -> io::Result<()> {
    std::fs::remove_file(path)?;
    sync_dir(parent(path))
}

/// Creates the directory and its missing parents with this mode, less the umask, and syncs the name of each.
///
/// # Errors
///
/// Fails if one of them cannot be created or synced.
pub fn create_directories(path: &Path, mode: u32) -> io::Result<()> {
    let missing: Vec<&Path> = path.ancestors().take_while(|path| !path.exists()).collect();
    DirBuilder::new().recursive(true).mode(mode).create(path)?;
    missing.into_iter().try_for_each(|path| sync_dir(parent(path)))
}

/// The result of an operation on a file. `None` if the file does not exist.
///
/// # Errors
///
/// Returns all other errors.
pub fn existing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// Whether the error says that the path does not exist, also because a part of it is no directory.
#[must_use]
pub fn is_missing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory)
}

/// The entries of a directory, in no order. What cannot be read is left out.
pub fn entries(directory: impl AsRef<Path>) -> impl Iterator<Item = DirEntry> {
    std::fs::read_dir(directory).into_iter().flatten().flatten()
}

/// When a file was last modified, if it can be inspected.
#[must_use]
pub fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata().ok()?.modified().ok()
}

/// When a file was created, if its file system records that. With musl, the standard library never knows it.
#[must_use]
pub fn created(path: &Path) -> Option<SystemTime> {
    let found = statx(CWD, path, AtFlags::empty(), StatxFlags::BTIME).ok()?;
    let since_epoch = Duration::new(found.stx_btime.tv_sec.try_into().ok()?, found.stx_btime.tv_nsec);
    (found.stx_mask & StatxFlags::BTIME.bits() != 0).then(|| SystemTime::UNIX_EPOCH + since_epoch)
}

/// Reads and parses a text file. `None` if it does not exist.
///
/// # Errors
///
/// Returns the path and the cause if it cannot be read or parsed.
pub fn read_parsed<T, E: Display>(path: &Path, parse: impl FnOnce(&str) -> Result<T, E>) -> Result<Option<T>, String> {
    let failed = |error: &dyn Display| format!("{}: {error}", path.display());
    let text = existing(std::fs::read_to_string(path)).map_err(|error| failed(&error))?;
    text.map(|text| parse(&text).map_err(|error| failed(&error))).transpose()
}

/// Reads a JSON file that a run can do without. `None` if it is missing, unreadable or damaged.
#[must_use]
pub fn recorded<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_slice(&std::fs::read(path).ok()?).ok()
}

/// Opens a file without following a link and without blocking.
///
/// # Errors
///
/// Fails if it cannot be opened, or is a link.
pub fn open_unfollowed(path: &Path) -> io::Result<File> {
    let flags = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK;
    OpenOptions::new().read(true).custom_flags(flags.bits()).open(path)
}

/// The path without links, or as it is if it leads to nothing.
#[must_use]
pub fn resolved(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}

/// The parent directory, or `.` for a plain file name.
#[must_use]
pub fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Sets owner and mode of an existing file or directory if they differ. Returns whether they did. Symbolic links are followed.
///
/// # Errors
///
/// Fails if they cannot be read or changed.
pub fn repair(path: &Path, owner: Option<(u32, u32)>, mode: Option<u32>) -> io::Result<bool> {
    let found = std::fs::metadata(path)?;
    let new_owner = owner.filter(|wanted| *wanted != (found.uid(), found.gid()));
    if let Some((user, group)) = new_owner {
        chown(path, Some(user), Some(group))?;
    }
    let new_mode = mode.filter(|wanted| *wanted != found.mode() & 0o7777);
    // `chown` clears the set-user-ID bits, so the mode is set afterwards.
    if let Some(mode) = new_mode.or(mode.filter(|_| new_owner.is_some())) {
        std::fs::set_permissions(path, Permissions::from_mode(mode))?;
    }
    let differed = new_owner.is_some() || new_mode.is_some();
    if differed {
        File::open(path)?.sync_all()?;
    }
    Ok(differed)
}

/// Parses an octal mode given as a string. Numbers are rejected, because YAML converts an unquoted `0640` to 416.
///
/// # Errors
///
/// Returns the problem, as the rest of a sentence that starts with the option's name.
pub fn read_mode(value: &Value) -> Result<u32, String> {
    let Value::String(text) = value else {
        return Err(format!("must be octal and in quotes, as '0640', got the number {value}"));
    };
    let digits = text.trim().trim_start_matches("0o");
    let mode = if digits.len() >= 3 { u32::from_str_radix(digits, 8).ok() } else { None };
    mode.filter(|mode| *mode <= 0o7777).ok_or_else(|| format!("must be octal, as '0640', got \"{text}\""))
}

/// The IDs of a user and a group, each given as a name or a number.
///
/// Names are looked up in `/etc/passwd` and `/etc/group`, then with `getent`, because a static executable must not load
/// the NSS modules of the C library.
///
/// # Errors
///
/// Returns a message that names the missing user or group.
pub fn resolve_owner(user: &str, group: &str) -> Result<(u32, u32), String> {
    Ok((resolve("user", "passwd", user)?, resolve("group", "group", group)?))
}

/// The warning of check mode if [`resolve_owner`] fails, because an earlier task may only have predicted the installation.
#[must_use]
pub fn not_yet(user: &str, group: &str) -> String {
    let missing =
        if resolve("user", "passwd", user).is_err() { format!("user {user}") } else { format!("group {group}") };
    format!("this host has no {missing} yet, and check mode assumes that an earlier task creates it")
}

/// The IDs of the user with this name and of its primary group, looked up as in [`resolve_owner`].
#[must_use]
pub fn resolve_user(name: &str) -> Option<(u32, u32)> {
    let [user, group, ..] = look_up("passwd", name)?[..] else { return None };
    Some((user, group))
}

fn resolve(kind: &str, database: &str, name: &str) -> Result<u32, String> {
    let id = name.parse().ok().or_else(|| look_up(database, name)?.first().copied());
    id.ok_or_else(|| format!("this host has no {kind} {name}; create it, or install the package that does"))
}

fn look_up(database: &str, name: &str) -> Option<Vec<u32>> {
    let local = std::fs::read_to_string(format!("/etc/{database}")).ok();
    local.and_then(|text| find_ids(&text, name)).or_else(|| {
        let found = crate::programs::command("getent").args(["--", database, name]).logged().output().ok()?;
        find_ids(&String::from_utf8_lossy(&found.stdout), name)
    })
}

/// The numbers from the third field on, of the line that starts with the name, in the format of `passwd` and `group`.
fn find_ids(text: &str, name: &str) -> Option<Vec<u32>> {
    let lines = text.lines().filter(|line| line.split(':').next() == Some(name));
    let mut ids = lines.map(|line| line.split(':').skip(2).map_while(|id| id.parse().ok()).collect::<Vec<u32>>());
    ids.find(|ids| !ids.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::names;
    use serde_json::json;
    use test_case::test_case;

    #[test]
    fn replaces_content_and_mode_and_leaves_nothing_else() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.conf");
        write_atomic(&path, b"one", None, 0o640).unwrap();
        write_atomic(&path, b"two", None, 0o604).unwrap();
        assert_eq!(std::fs::read(&path).unwrap(), b"two");
        assert_eq!(std::fs::metadata(&path).unwrap().mode() & 0o7777, 0o604);
        assert_eq!(names(dir.path()), ["a.conf"]);
    }

    #[test]
    fn existing_files_are_not_created_again() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("ca.key");
        create_atomic(&path, b"first", None, 0o600).unwrap();
        let error = create_atomic(&path, b"second", None, 0o600).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(std::fs::read(&path).unwrap(), b"first");
        assert_eq!(names(dir.path()), ["ca.key"]);
    }

    #[test]
    fn an_unused_staged_file_is_removed() {
        let dir = tempfile::tempdir().unwrap();
        drop(stage(&dir.path().join("a"), &b"x"[..], None, 0o600).unwrap());
        assert!(names(dir.path()).is_empty());
    }

    #[test]
    fn removes_only_files_of_killed_runs() {
        let dir = tempfile::tempdir().unwrap();
        let (used, other) = (".a.quorum-k3Fx9a.tmp", ".ab.quorum-k3Fx9a.tmp");
        let [_, held, _] =
            [".a.quorum-abcdef.tmp", used, other].map(|name| File::create(dir.path().join(name)).unwrap());
        held.lock().unwrap();
        write_atomic(&dir.path().join("a"), b"x", None, 0o600).unwrap();
        assert_eq!(names(dir.path()), [used, other, "a"]);
    }

    #[test_case(json!("0640"), Some(0o640))]
    #[test_case(json!("755"), Some(0o755))]
    #[test_case(json!("0o2750"), Some(0o2750))]
    #[test_case(json!(416), None; "yaml octal")]
    #[test_case(json!("u=rw"), None)]
    #[test_case(json!("0980"), None)]
    #[test_case(json!("77777"), None)]
    #[test_case(json!("7"), None)]
    fn reads_modes(given: Value, mode: Option<u32>) {
        assert_eq!(read_mode(&given).ok(), mode);
    }

    #[test]
    fn repairs_only_what_differs() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a");
        write_atomic(&path, b"x", None, 0o600).unwrap();
        assert!(!repair(&path, None, Some(0o600)).unwrap());
        assert!(repair(&path, None, Some(0o640)).unwrap());
        assert!(!repair(&path, None, Some(0o640)).unwrap());
    }

    #[test]
    fn resolves_names_and_numbers_and_reports_missing_ones() {
        assert_eq!(resolve_owner("root", "0"), Ok((0, 0)));
        assert_eq!(find_ids("daemon:x:1:\netcd:x:997:a,b\n", "etcd"), Some(vec![997]));
        assert_eq!(find_ids("etcd:x:997:996::/var/lib/etcd:/bin/false\n", "etcd"), Some(vec![997, 996]));
        assert_eq!((resolve_user("root"), resolve_user("no-such-user")), (Some((0, 0)), None));
        let missing = resolve_owner("root", "no-such-group").unwrap_err();
        assert!(missing.starts_with("this host has no group no-such-group"), "{missing}");
    }
}
