//! The space that must stay free. The recorder stops before backups fail, and those fail before etcd does.

use crate::recorder::state::Shared;
use etcd_errors::{Failure, Fault, Setting};
use etcd_local::space::FileSystem;

/// The file system of the recording.
#[derive(Clone, Copy)]
pub(crate) struct Room<'a> {
    shared: &'a Shared,
    reserve: u64,
}

impl<'a> Room<'a> {
    pub(crate) fn of(shared: &'a Shared) -> Result<Self, Failure> {
        Ok(Self { shared, reserve: file_system(shared)?.map_or(0, |found| found.reserve()) })
    }

    /// Fails unless these bytes leave the reserve, and room for a backup or a defragmentation.
    pub(crate) fn check(self, size: u64) -> Result<(), Failure> {
        let (free, needed) = (self.free()?, self.reserve + self.shared.state().database + size);
        if free >= needed {
            return Ok(());
        }
        let msg = format!(
            "not enough space in {}: recording needs {} MB to be free, most of it for etcd and its backups; free some space, or \
             move {}",
            self.shared.dir.display(),
            needed.div_ceil(1_000_000),
            Setting::BackupDir
        );
        Err(Failure::new(Fault::Io, msg))
    }

    /// Whether a recording of this size has to give way: it has more than it leaves, or the next base would not fit.
    pub(crate) fn is_tight(self, size: u64) -> Result<bool, Failure> {
        Ok(self.free()? < size.max(2 * self.reserve + 3 * self.shared.state().database))
    }

    fn free(self) -> Result<u64, Failure> {
        Ok(file_system(self.shared)?.map_or(u64::MAX, |found| found.free))
    }
}

fn file_system(shared: &Shared) -> Result<Option<FileSystem>, Failure> {
    FileSystem::of(&shared.dir).map_err(|error| shared.unwritable(error))
}
