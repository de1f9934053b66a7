//! The data directory of a stopped member. Its database alone may lack acknowledged writes, so it is read as etcd would
//! start from it: with the entries of its log. What cannot be read like that is left to a salvage, which has a verdict.

/// A data directory in an archive.
mod archived;

pub use archived::with_archived_log;

use crate::settings::SourceSettings;
use crate::snapshot::SnapshotSource;
use crate::source::SavedSource;
use etcd_errors::{Failure, quoted, refused};
use etcd_os::files::unwritten;
use etcd_salvage::{MemberFiles, Salvage, SalvageVerdict};
use std::path::{Path, PathBuf};

/// The files of a member, and how messages refer to them.
pub(crate) struct DataDirectory {
    directory: MemberFiles,
    name: String,
    /// What a person has to run for a salvage of it.
    salvage: String,
}

impl DataDirectory {
    /// The directory to which a database belongs, unless it is a file by itself.
    pub(crate) fn around(database: &Path, name: &str) -> Option<Self> {
        let directory = MemberFiles::around(database)?;
        let path = directory.data_dir.to_string_lossy();
        let path = if path.starts_with('-') { format!("./{path}") } else { path.into_owned() };
        let salvage = format!("quorum-etcd salvage {} rescued.db", quoted(&path));
        Some(Self { directory, name: name.to_owned(), salvage })
    }

    /// A temporary snapshot with the writes that only the log has. `None` if the database has all of them.
    pub(crate) fn with_log(
        &self,
        settings: &SourceSettings,
        scratch: &Path,
    ) -> Result<Option<SnapshotSource>, Failure> {
        let wal = self.directory.wal();
        if !wal.exists() {
            let cause = format!("its log, which may have writes that the database lacks, is not in {}", wal.display());
            return Err(self.refusal(&cause, "; add --wal-dir if the log is elsewhere"));
        }

        let Some(lag) = self.directory.lag()? else { return Ok(None) };
        if let Some(damage) = self.directory.damage() {
            return Err(self.refusal(&damage, ""));
        }
        let Some(etcd) = etcd_on_path().or_else(|| settings.member_etcd.clone()) else {
            let cause = format!("{lag}, and this machine has no etcd to apply the log with");
            return Err(self.refusal(&cause, " --etcd PROGRAM"));
        };
        SnapshotSource::saved(self.name.clone(), scratch, |path| self.replay(etcd, &lag, path)).map(Some)
    }

    fn replay(&self, etcd: PathBuf, lag: &str, dest: &Path) -> Result<SavedSource, Failure> {
        let failed = |error| unwritten(dest, error);
        let dir = tempfile::tempdir_in(etcd_os::files::parent(dest)).map_err(failed)?;
        let result = dir.path().join("replayed.db");
        let salvage = Salvage { directories: vec![self.directory.clone()], backups: Vec::new(), etcd };
        let report = salvage.write(&result).map_err(|failure| self.refusal(&format!("{lag} ({failure})"), ""))?;

        // One member of several is never complete. It is enough that none of its own writes is left out.
        let left_out = etcd_database::member::applied(&result).and_then(|index| self.directory.later_writes(index));
        match report.verdict {
            SalvageVerdict::Partial => {
                Err(self.refusal(&format!("{lag}, and the result of applying the log is in doubt"), ""))
            }
            _ if left_out.is_none_or(|writes| writes.count > 0) => {
                let cause = format!("{lag}, and does not show whether its last writes were committed");
                Err(self.refusal(&cause, "; name the directories of the other members too, after this one"))
            }
            _ => std::fs::rename(&result, dest).map(|()| SavedSource::default()).map_err(failed),
        }
    }

    fn refusal(&self, cause: &str, addition: &str) -> Failure {
        refused!(UnusablePath;
            "{} cannot be read as etcd would start from it: {cause}; the command salvage makes a snapshot, and says how far \
             it can be trusted: {}{addition}", self.name, self.salvage)
    }
}

fn etcd_on_path() -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut on_path = std::env::split_paths(&path).filter(|dir| dir.is_absolute()).map(|dir| dir.join("etcd"));
    on_path.find(|file| file.is_file())
}
