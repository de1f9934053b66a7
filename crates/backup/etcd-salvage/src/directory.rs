//! Where the files of a member are: in a data directory, or in a copy of `member` under any name.

use etcd_os::files;
use std::path::{Path, PathBuf};

const MEMBER: &str = "member";

/// The files of a member that does not run, or a copy of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberFiles {
    /// The directory that contains `member`, or a copy of `member` with another name.
    pub data_dir: PathBuf,
    /// The directory of the log, if it is not `member/wal`.
    pub wal_dir: Option<PathBuf>,
    /// The host that it belongs to or was copied from. Messages then name that, and paths within the directory.
    pub host: Option<String>,
}

impl MemberFiles {
    /// The directory to which a database belongs. `None` for a file by itself. Links and relative paths are followed.
    #[must_use]
    pub fn around(database: &Path) -> Option<Self> {
        let resolved = [
            files::parent(database).canonicalize().map(|dir| dir.join(database.file_name().unwrap_or_default())),
            database.canonicalize(),
        ];
        std::iter::once(database.to_owned()).chain(resolved.into_iter().flatten()).find_map(|path| Self::by_path(&path))
    }

    fn by_path(database: &Path) -> Option<Self> {
        let snap = database.parent().filter(|_| database.ends_with("db"))?;
        let member = if snap.ends_with("snap") { files::parent(snap) } else { snap };
        let data_dir = if member.ends_with(MEMBER) {
            files::parent(member)
        } else {
            member.file_name().filter(|_| member.join("wal").is_dir()).map(|_| member)?
        };
        Some(Self { data_dir: data_dir.to_owned(), wal_dir: None, host: None })
    }

    /// Whether it has the files of a member, or may have files that cannot be listed.
    pub(crate) fn has_member(&self) -> bool {
        !self.member().metadata().is_err_and(|error| files::is_missing(&error))
    }

    /// The directory of the database and the `.snap` files.
    pub(crate) fn snap(&self) -> PathBuf {
        let member = self.member();
        if member.join("db").is_file() && !member.join("snap").exists() { member } else { member.join("snap") }
    }

    /// The directory of the log.
    #[must_use]
    pub fn wal(&self) -> PathBuf {
        self.wal_dir.clone().unwrap_or_else(|| self.member().join("wal"))
    }

    /// The other directories with segments of a log, in `member` and beside it. None if the log is elsewhere on purpose.
    pub(crate) fn other_logs(&self) -> Vec<PathBuf> {
        let has_segments = |dir: &PathBuf| {
            files::entries(dir).any(|file| file.path().extension().is_some_and(|ending| ending == "wal"))
        };
        let nearby = files::entries(self.member()).chain(files::entries(&self.data_dir)).map(|entry| entry.path());
        nearby.filter(|dir| self.wal_dir.is_none() && *dir != self.wal()).filter(has_segments).collect()
    }

    /// The name of one of its files in messages.
    pub(crate) fn name_of(&self, path: &Path) -> String {
        match &self.host {
            Some(host) => format!("{} of {host}", path.strip_prefix(&self.data_dir).unwrap_or(path).display()),
            None => path.display().to_string(),
        }
    }

    fn member(&self) -> PathBuf {
        let (data_dir, member) = (&self.data_dir, self.data_dir.join(MEMBER));
        let has_database = data_dir.join("snap").is_dir() || data_dir.join("db").is_file();
        let is_copy = !data_dir.ends_with(MEMBER) && !member.exists() && has_database && data_dir.join("wal").is_dir();
        if is_copy { data_dir.clone() } else { member }
    }
}
