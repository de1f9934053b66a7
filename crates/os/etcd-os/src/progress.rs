//! How far this process has come with a large file. The command line shows it; a module has nobody to tell.

use std::sync::{Mutex, PoisonError};

static LAST: Mutex<Option<FileProgress>> = Mutex::new(None);

/// The state of one pass over a file.
#[derive(Clone, Copy, Debug)]
pub struct FileProgress {
    /// What is done, such as `verified`.
    pub verb: &'static str,
    /// In bytes.
    pub done: u64,
    /// `None` if the size is not known in advance.
    pub total: Option<u64>,
}

/// Notes it.
pub fn report(verb: &'static str, done: u64, total: Option<u64>) {
    *LAST.lock().unwrap_or_else(PoisonError::into_inner) = Some(FileProgress { verb, done, total });
}

/// The last report since the previous call.
pub fn take() -> Option<FileProgress> {
    LAST.lock().unwrap_or_else(PoisonError::into_inner).take()
}
