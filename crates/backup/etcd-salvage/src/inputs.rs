//! Opens the files of a salvage, and keeps etcd away from them meanwhile. They are only read.

use crate::base::{Base, Database, Holder};
use crate::log::MemberLog;
use crate::tables::MEMBERS;
use crate::{MemberFiles, SalvageBackup, open};
use etcd_errors::{Failure, refused};
use etcd_facts::hex;
use etcd_os::files;
use etcd_os::wait::Wait;
use itertools::Itertools;
use std::fs::TryLockError;
use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

/// The open files.
#[derive(Debug, Default)]
pub(crate) struct Inputs {
    pub(crate) databases: Vec<Database>,
    pub(crate) logs: Vec<MemberLog>,
    /// A sentence for each database that cannot be opened.
    pub(crate) damage: Vec<String>,
}

impl Inputs {
    /// Waits so long for an etcd to close a database.
    pub(crate) fn open(
        directories: &[MemberFiles],
        backups: &[SalvageBackup],
        patience: Duration,
    ) -> Result<Self, Failure> {
        let mut inputs = Self::default();
        for (number, directory) in directories.iter().enumerate() {
            inputs.add_member(number, directory, patience)?;
        }
        for SalvageBackup { path, name } in backups {
            let file = open(path).map_err(|error| Failure::io(format_args!("read the backup {name}"), error))?;
            inputs.databases.push(Database { path: path.clone(), name: name.clone(), file, holder: Holder::Backup });
        }

        let clusters = inputs.logs.iter().filter_map(|log| Some((log.owner?.cluster_id, &log.name)));
        let clusters =
            clusters.unique_by(|(id, _)| *id).map(|(id, path)| format!("{path} to {}", hex(id))).collect_vec();
        if clusters.len() > 1 {
            return Err(refused!(SplitCluster;
                "the logs belong to different clusters, {}: salvage the members of one cluster", clusters.join(", and ")));
        }
        Ok(inputs)
    }

    fn add_member(&mut self, number: usize, directory: &MemberFiles, patience: Duration) -> Result<(), Failure> {
        let (data_dir, snap) = (&directory.data_dir, directory.snap());
        if directory.wal_dir.is_none() && !directory.has_member() {
            let nearby =
                files::entries(data_dir).map(|entry| entry.path()).chain(data_dir.ancestors().map(Path::to_owned));
            let found = nearby.filter(|path| path.join("member/snap").is_dir()).min();
            let found = found.map(|path| format!(", such as {}", path.display())).unwrap_or_default();
            return Err(refused!(UnusablePath;
                "{} is no data directory of etcd: name the directory that contains `member`{found}", data_dir.display()));
        }

        self.add_database(directory, &snap.join("db"), Holder::Member(number), patience)?;
        let received = files::entries(&snap).map(|entry| entry.path());
        for path in received.filter(|path| path.to_string_lossy().ends_with(".snap.db")).sorted().rev() {
            self.add_database(directory, &path, Holder::Received(number), patience)?;
        }

        let unreadable = |error| Failure::io(format_args!("read the log of {}", data_dir.display()), error);
        let own = self.databases.iter().filter(|database| database.holder == Holder::Member(number));
        let bases = own.flat_map(Base::all_of).flatten();
        let members = bases.flat_map(|base| base.buckets.tables.member_ids(MEMBERS)).collect();
        let mut log = MemberLog::read(number, directory, &members).map_err(unreadable)?;
        log.contradictions.extend(directory.displaced_log().map(|(path, last)| {
            let (other, own) = (directory.name_of(&path), &log.name);
            format!("{other} has another log, up to entry {last}, which is not used: to use it, put it in the place of {own}")
        }));
        self.logs.push(log);
        Ok(())
    }

    /// Takes the lock that bbolt takes for reading. An etcd that starts waits for it, before it changes any file.
    fn add_database(
        &mut self,
        directory: &MemberFiles,
        path: &Path,
        holder: Holder,
        patience: Duration,
    ) -> Result<(), Failure> {
        let name = directory.name_of(path);
        let file = match open(path) {
            Ok(file) => file,
            Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                return Err(Failure::io(format_args!("read {name}"), error));
            }
            Err(error) => {
                self.damage.push(format!("{name} cannot be read: {error}"));
                return Ok(());
            }
        };

        let is_locked = || matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock));
        if Wait::timeout(patience).every(Duration::from_millis(20)).block_until(is_locked, |is_locked| !is_locked) {
            return Err(refused!(StillRunning;
                "an etcd has {name} open: stop it first, or save a snapshot if it still serves"));
        }
        self.databases.push(Database { path: path.to_owned(), name, file, holder });
        Ok(())
    }
}
