//! The directory for temporary files. They have all keys of a cluster, so only its owner can enter it, and a signal removes it too.

use etcd_errors::{Failure, Obstacle};
use etcd_os::temporary::TemporaryDirectory;
use std::cell::OnceCell;
use std::path::{Path, PathBuf};

/// It is created by its first use.
#[derive(Default)]
pub(crate) struct Scratch(OnceCell<TemporaryDirectory>);

impl Scratch {
    /// Where it is created. /tmp is often in memory.
    pub(crate) fn parent() -> PathBuf {
        std::env::var_os("TMPDIR").filter(|path| !path.is_empty()).map_or_else(|| "/var/tmp".into(), PathBuf::from)
    }

    pub(crate) fn path(&self) -> Result<&Path, Failure> {
        if let Some(directory) = self.0.get() {
            return Ok(directory.path());
        }

        let parent = Self::parent();
        let failed = |error| {
            Failure::io(format_args!("create a directory in {}", parent.display()), format_args!("{error}; set TMPDIR"))
        };
        let directory = TemporaryDirectory::create(&parent, "etcd").map_err(failed)?;
        Ok(self.0.get_or_init(|| directory).path())
    }

    /// What follows the message of a failure to write there.
    pub(crate) fn advice(&self, failure: &Failure) -> &'static str {
        let is_there = self.0.get().zip(failure.path.as_ref()).is_some_and(|(own, path)| path.starts_with(own.path()));
        let lacks_room = failure.obstacle == Some(Obstacle::DiskFull);
        if is_there && lacks_room { "; or set TMPDIR to a directory that has room" } else { "" }
    }
}
