//! `salvage`: a snapshot from the data directories of members that do not start.

use crate::flags::SourceFlags;
use crate::origin::{self, Origin};
use crate::restoring;
use crate::run::Run;
use clap::Args;
use etcd_catalog::recording::RestorePoint;
use etcd_errors::{Failure, Fault};
use etcd_salvage::{MemberFiles, SalvageBackup, SalvageVerdict};
use etcd_snapshots::file_name::FileContent;
use etcd_sources::{SnapshotSource, Source};
use serde_json::json;
use std::path::PathBuf;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd salvage /var/lib/etcd rescued.db
  quorum-etcd salvage copy-of-a copy-of-b copy-of-c rescued.db --from yesterday.db

Stop etcd first, also if it only crashes: each start changes its files. The directories are only read. A complete result \
needs those of a majority of the members. --from adds a backup, which the logs may continue. The executable of etcd applies \
them, and reaches no peer.

Exit codes: 0 complete; 3 consistent, but later writes are missing or may be; 4 partial; 1 no snapshot was written.";

/// Makes a snapshot from damaged data directories, and says how far it can be trusted
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Salvage {
    /// The data directories of the members, which contain `member`
    #[arg(value_name = "DIR", required = true, num_args = 1..)]
    directories: Vec<PathBuf>,
    /// The snapshot to write, which must not exist yet
    file: PathBuf,
    /// The etcd that the members ran, or a newer one. For k3s or a container, unpack one from a release of etcd
    #[arg(long, value_name = "PROGRAM", default_value = "etcd")]
    etcd: PathBuf,
    /// The directory of the log, if it is not member/wal: once for each DIR
    #[arg(long, value_name = "DIR")]
    wal_dir: Vec<PathBuf>,
    #[command(flatten)]
    source: SourceFlags,
}

impl Salvage {
    pub(super) fn run(&self, run: &Run) -> Result<u8, Failure> {
        if !self.wal_dir.is_empty() && self.wal_dir.len() != self.directories.len() {
            return Err(Failure::invalid_option("give --wal-dir once for each data directory, in their order"));
        }
        FileContent::Snapshot.check_name(&self.file)?;
        let directories = self.directories.iter().enumerate();
        let directories = directories.map(|(index, path)| MemberFiles {
            data_dir: path.clone(),
            wal_dir: self.wal_dir.get(index).cloned(),
            host: None,
        });
        let (etcd, backups) = (self.executable()?, self.backups(run)?);
        let backups =
            backups.iter().map(|snapshot| SalvageBackup { path: snapshot.path().to_owned(), name: snapshot.name() });

        run.output.working("checking the databases, and applying the logs");
        let report = etcd_salvage::Salvage { directories: directories.collect(), backups: backups.collect(), etcd }
            .write(&self.file)?;

        let (file, mut json) = (self.file.to_string_lossy(), json!(report));
        json["path"] = file.as_ref().into();
        let lines = [vec![format!("{file} is {report}")], restoring::steps(&self.file, false)];
        run.output.result(json, lines.concat())?;
        Ok(match report.verdict {
            SalvageVerdict::Complete => 0,
            SalvageVerdict::Consistent => 3,
            SalvageVerdict::Partial => 4,
        })
    }

    fn executable(&self) -> Result<PathBuf, Failure> {
        let path = std::env::var_os("PATH").unwrap_or_default();
        let directories = std::env::split_paths(&path).chain(etcd_os::programs::directories());
        let named = self.etcd.parent().is_some_and(|parent| !parent.as_os_str().is_empty());
        let candidates = if named {
            vec![self.etcd.clone()]
        } else {
            directories.map(|directory| directory.join(&self.etcd)).collect()
        };

        candidates.into_iter().find(|file| file.is_file()).ok_or_else(|| {
            let etcd = self.etcd.display();
            Failure::new(Fault::Io, format!("there is no {etcd} to apply the log with: name the release that the members ran, or a newer one, with --etcd"))
        })
    }

    /// The one with the highest revision, and the one that was taken last. After a restore by hand, the log continues only that.
    fn backups(&self, run: &Run) -> Result<Vec<SnapshotSource>, Failure> {
        if self.source.from.is_none() {
            return Ok(Vec::new());
        }
        let (origin, scratch) = (Origin::find(run, &self.source)?, run.scratch.path()?);
        let mut all = vec![origin.at(run, RestorePoint::Latest)?.source.snapshot(scratch)?];

        let Origin::Backups(backups) = &origin else { return Ok(all) };
        if let Some(place) = backups.catalog().taken_after_newest() {
            let flags = self.source.or_from(Some(&place));
            all.push(origin::open(run, &flags, RestorePoint::Latest)?.source.snapshot(scratch)?);
        }
        Ok(all)
    }
}
