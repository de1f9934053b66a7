//! The files of a member on its host.

use crate::certificate::Certificate;
use crate::decide::{Observed, OnDisk};
use crate::failure::certify;
use crate::key::Key;
use crate::pem;
use etcd_errors::Failure;
use etcd_facts::Diff;
use etcd_host::access::SystemUser;
use etcd_os::files;
use jiff::Timestamp;
use nix::unistd::Group;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The paths of the files, and their desired owner and modes.
#[derive(Clone, Debug)]
pub(crate) struct Files {
    pub(crate) key: PathBuf,
    pub(crate) certificate: PathBuf,
    pub(crate) authority: PathBuf,
    /// Unknown if the user or group does not exist yet, which only check mode accepts.
    pub(crate) owner: Option<(u32, u32)>,
    pub(crate) key_mode: u32,
    pub(crate) mode: u32,
    /// Whether missing directories are created.
    pub(crate) create_directory: bool,
}

/// The parsed content of a file that may be absent or unreadable.
pub(crate) fn read<T>(path: &Path, parse: impl Fn(&str) -> Result<T, String>) -> OnDisk<T> {
    match std::fs::read(path) {
        Ok(bytes) => parse(&pem::text(&bytes)).map_or_else(OnDisk::Unreadable, OnDisk::Present),
        Err(error) if error.kind() == io::ErrorKind::NotFound => OnDisk::Absent,
        Err(error) => OnDisk::Unreadable(error.to_string()),
    }
}

/// The text of a file, if it can be read.
pub(crate) fn text(path: &Path) -> Option<String> {
    std::fs::read(path).ok().map(|bytes| pem::text(&bytes))
}

/// The certificates in a file, if it can be read and has any.
pub(crate) fn certificates(path: &Path) -> Option<Vec<Certificate>> {
    Certificate::all_from_pem(&text(path)?).ok()
}

impl Files {
    /// The path of a new key that has no certificate yet. The old pair stays in use until then.
    pub(crate) fn pending_key(&self) -> PathBuf {
        let name = self.key.file_name().unwrap_or_default().to_string_lossy();
        files::parent(&self.key).join(format!(".{name}.quorum-new"))
    }

    /// The new key that has no certificate yet.
    pub(crate) fn read_pending_key(&self) -> OnDisk<Key> {
        read(&self.pending_key(), Key::from_pem)
    }

    /// Reads the state of the host's files.
    pub(crate) fn observe(&self, now: Timestamp) -> Observed {
        Observed {
            now,
            chain: read(&self.certificate, Certificate::all_from_pem),
            public: read(&self.key, Key::public_from_pem),
            trusted: read(&self.authority, Certificate::all_from_pem),
        }
    }

    /// Who has to read the files. Those of root with another group, such as `root:etcd`, are for the user with the name of that group.
    pub(crate) fn reader(&self) -> Option<(u32, u32)> {
        let (user, group) = self.owner?;
        if user != 0 || group == 0 {
            return Some((user, group));
        }
        let name = Group::from_gid(group.into()).ok().flatten().map(|group| group.name);
        let named = name.and_then(|name| files::resolve_owner(&name, &name).ok());
        Some((named.map_or(etcd_host::access::NOBODY, |(user, _)| user), group))
    }

    /// All files with their desired modes.
    fn modes(&self) -> [(&Path, u32); 3] {
        [(&self.key, self.key_mode), (&self.certificate, self.mode), (&self.authority, self.mode)]
    }

    /// Corrects the owners and modes of existing files, and returns the diffs. In check mode, only returns them.
    pub(crate) fn repair(&self, check_mode: bool) -> Result<Vec<Diff>, Failure> {
        let mut diffs = Vec::new();
        for (path, mode) in self.modes() {
            let Ok(found) = std::fs::metadata(path) else { continue };
            let has = ((found.uid(), found.gid()), found.mode() & 0o7777);
            let wanted = (self.owner.unwrap_or(has.0), mode);
            // A file that the member reads through a link belongs to somebody else.
            if has == wanted || path.is_symlink() && self.reader().is_none_or(|reader| can_read(reader, path)) {
                continue;
            }
            if !check_mode {
                files::repair(path, self.owner, Some(mode))
                    .map_err(|error| Failure::io(format!("set owner and mode of {}", path.display()), error))?;
            }
            let show = |((user, group), mode): ((u32, u32), u32)| format!("owner: {user}:{group}\nmode: {mode:04o}\n");
            diffs.push(Diff::of(path.display().to_string(), show(has), show(wanted)));
        }
        Ok(diffs)
    }

    /// A warning if every user could read the key.
    pub(crate) fn exposure(&self) -> Option<String> {
        let mode = std::fs::metadata(&self.key).ok()?.mode() & 0o777;
        let path = self.key.display();
        let next = format!("to replace the key, delete it and run {}", certify());
        let is_exposed = mode & 0o007 & !self.key_mode != 0;
        is_exposed.then(|| format!("every user could access {path} (mode {mode:04o}); {next}"))
    }

    /// Fails if a file's directory is missing, before anything is written; or creates it.
    pub(crate) fn check_directories(&self) -> Result<(), Failure> {
        for (path, _) in self.modes() {
            let dir = files::parent(path);
            if self.create_directory && !dir.exists() {
                let created = files::create_directories(dir, 0o777).and_then(|()| files::repair(dir, self.owner, None));
                created.map_err(|error| Failure::io(format!("create {}", dir.display()), error))?;
            }
            if !dir.is_dir() {
                let cause = format!("the directory {} does not exist; create it first", dir.display());
                return Err(files::unwritten(path, cause));
            }
        }
        Ok(())
    }
}

/// Whether this user is known to be able to read a file.
pub(crate) fn can_read(reader: (u32, u32), path: &Path) -> bool {
    SystemUser::of(reader).can_read(path) == Some(true)
}
