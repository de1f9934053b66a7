//! Writes and frees a large file in steps. A server on the same disk cannot sync its log while the disk takes, or discards, the whole file
//! at once.

use crate::files::{existing, open_unfollowed};
use std::fs::File;
use std::io::{self, Seek, Write};
use std::ops::Deref;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

/// The bytes between two syncs. Fewer make the writing slower.
const STEP: u64 = 8 << 20;
/// About the time in which a program copies that many.
const PAUSE: Duration = Duration::from_millis(5);

/// Appends to a file, and syncs it every few megabytes.
#[derive(Debug)]
pub struct Paced<'a>(pub &'a File);

impl Write for Paced<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.0.write(bytes)?;
        if self.0.stream_position()? % STEP < count as u64 {
            self.0.sync_data()?;
        }
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A large file without a name, which gives its space back in steps.
#[derive(Debug)]
pub struct PacedTemporary(File);

impl PacedTemporary {
    /// Creates an empty one in a directory.
    pub fn create_in(directory: &Path) -> io::Result<Self> {
        tempfile::tempfile_in(directory).map(Self)
    }

    /// Takes a file that is going to be deleted. If it still has a name when this is dropped, it stays whole.
    pub fn open(path: &Path) -> io::Result<Self> {
        File::options().read(true).write(true).open(path).map(Self)
    }

    fn shrink(&self) -> io::Result<()> {
        let found = self.0.metadata()?;
        let length = if found.nlink() == 0 { found.len() } else { 0 };
        for steps in (1..=length / STEP).rev() {
            self.0.set_len(steps * STEP)?;
            self.0.sync_data()?;
        }
        Ok(())
    }
}

impl Deref for PacedTemporary {
    type Target = File;

    fn deref(&self) -> &File {
        &self.0
    }
}

impl Drop for PacedTemporary {
    fn drop(&mut self) {
        // After an error, closing the file frees the rest.
        let _ = self.shrink();
    }
}

/// Syncs a file again and again while `work` has another program write it.
pub fn syncing<T>(path: &Path, work: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    thread::scope(|scope| {
        let (working, ended) = channel::<()>();
        let syncs = scope.spawn(move || {
            while ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                existing(open_unfollowed(path))?.as_ref().map(File::sync_data).transpose()?;
            }
            Ok(())
        });

        let result = work();
        drop(working);
        syncs.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).and(result)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_file_without_a_name_is_cut() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("snapshot.db");
        let file = File::create(&path).unwrap();
        file.set_len(3 * STEP).unwrap();

        drop(PacedTemporary::open(&path).unwrap());
        assert_eq!(file.metadata().unwrap().len(), 3 * STEP);

        let paced = PacedTemporary::open(&path).unwrap();
        std::fs::remove_file(&path).unwrap();
        drop(paced);
        assert_eq!(file.metadata().unwrap().len(), STEP);
    }
}
